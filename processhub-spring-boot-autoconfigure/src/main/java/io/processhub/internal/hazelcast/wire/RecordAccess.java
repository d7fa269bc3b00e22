package io.processhub.internal.hazelcast.wire;

import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;

import org.jspecify.annotations.Nullable;

/**
 * Reads a record's components and calls its constructor, through one small generated
 * class per record type. Reflection and method handles are avoided, because the JVM would
 * generate and compile a class for each component. That cost would arise just when a new
 * member has to start or take over thousands of children.
 */
public interface RecordAccess {

    /** Copy the record's components into the array, in declaration order. */
    void read(Object record, @Nullable Object[] values);

    /** Create a record from its component values. */
    Object create(@Nullable Object[] values);

    /** Generate an implementation for a ProcessHub record, which may be private. */
    static RecordAccess of(Class<?> type) {
        MethodTypeDesc plain = ConstantDescs.MTD_void;
        ClassDesc object = ConstantDescs.CD_Object;
        byte[] bytes = ClassFile.of()
            .build(ClassDesc.of(type.getName() + "$Access"),
                    (access) -> access.withInterfaceSymbols(name(RecordAccess.class))
                        .withMethodBody(ConstantDescs.INIT_NAME, plain, ClassFile.ACC_PUBLIC,
                                (code) -> code.aload(0).invokespecial(object, ConstantDescs.INIT_NAME, plain).return_())
                        .withMethodBody("read", MethodTypeDesc.of(ConstantDescs.CD_void, object, object.arrayType()),
                                ClassFile.ACC_PUBLIC, (code) -> writeRead(code, type))
                        .withMethodBody("create", MethodTypeDesc.of(object, object.arrayType()), ClassFile.ACC_PUBLIC,
                                (code) -> writeCreate(code, type)));
        try {
            Class<?> made = MethodHandles.privateLookupIn(type, MethodHandles.lookup())
                .defineHiddenClass(bytes, true, MethodHandles.Lookup.ClassOption.NESTMATE)
                .lookupClass();
            return (RecordAccess) made.getConstructor().newInstance();
        }
        catch (ReflectiveOperationException ex) {
            throw new IllegalStateException(type.getName(), ex);
        }
    }

    /**
     * Generate the body of {@link #read}: {@code values[0] = ((Type) record).first(); …}
     */
    private static void writeRead(CodeBuilder code, Class<?> type) {
        RecordComponent[] fields = type.getRecordComponents();
        for (int i = 0; i < fields.length; i++) {
            Class<?> field = fields[i].getType();
            code.aload(2).loadConstant(i).aload(1).checkcast(name(type));
            code.invokevirtual(name(type), fields[i].getName(), MethodTypeDesc.of(name(field)));
            if (field.isPrimitive()) {
                code.invokestatic(boxed(field), "valueOf", MethodTypeDesc.of(boxed(field), name(field)));
            }
            code.aastore();
        }
        code.return_();
    }

    /**
     * Generate the body of {@link #create}: {@code return new Type((First) values[0],
     * …);}
     */
    private static void writeCreate(CodeBuilder code, Class<?> type) {
        RecordComponent[] fields = type.getRecordComponents();
        code.new_(name(type)).dup();
        for (int i = 0; i < fields.length; i++) {
            Class<?> field = fields[i].getType();
            code.aload(1).loadConstant(i).aaload().checkcast(boxed(field));
            if (field.isPrimitive()) {
                code.invokevirtual(boxed(field), field.getName() + "Value", MethodTypeDesc.of(name(field)));
            }
        }
        MethodTypeDesc canonical = MethodTypeDesc.of(ConstantDescs.CD_void,
                Arrays.stream(fields).map((field) -> name(field.getType())).toList());
        code.invokespecial(name(type), ConstantDescs.INIT_NAME, canonical).areturn();
    }

    private static ClassDesc boxed(Class<?> type) {
        return name(MethodType.methodType(type).wrap().returnType());
    }

    private static ClassDesc name(Class<?> type) {
        return type.describeConstable().orElseThrow();
    }

}
