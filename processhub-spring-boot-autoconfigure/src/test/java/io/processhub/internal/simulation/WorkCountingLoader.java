package io.processhub.internal.simulation;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;

/**
 * Reloads the project's classes with instrumentation that counts their
 * {@link WorkCounter}.
 */
final class WorkCountingLoader extends TransformingClassLoader {

    private static final ClassDesc WORK = ClassDesc.of(WorkCounter.class.getName());

    private static final MethodTypeDesc ADD = MethodTypeDesc.of(ConstantDescs.CD_void);

    @Override
    protected byte[] change(String name, byte[] bytes) {
        if (name.startsWith(WorkCountingLoader.class.getPackageName() + ".")) {
            return bytes;
        }
        ClassFile file = ClassFile.of();
        return file.transformClass(file.parse(bytes),
                ClassTransform.transformingMethodBodies(CodeTransform.ofStateful(Counting::new)));
    }

    private static final class Counting implements CodeTransform {

        @Override
        public void atStart(CodeBuilder body) {
            body.invokestatic(WORK, "add", ADD);
        }

        @Override
        public void accept(CodeBuilder body, CodeElement element) {
            if (element instanceof BranchInstruction) {
                body.invokestatic(WORK, "add", ADD);
            }
            body.with(element);
        }

    }

}
