package io.processhub.internal.simulation;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodBuilder;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.InvocationTargetException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Reloads the project's classes with one {@link Mutant} applied. */
final class MutantLoader extends TransformingClassLoader {

    private static final ClassDesc INSTANT = ClassDesc.of(Instant.class.getName());

    private final Mutant mutant;

    private int changed;

    MutantLoader(Mutant mutant) {
        this.mutant = mutant;
    }

    /** Return the number of methods mutated so far. */
    int changed() {
        return this.changed;
    }

    @Override
    protected byte[] change(String name, byte[] bytes) {
        return name.endsWith("." + this.mutant.type()) ? mutate(bytes) : bytes;
    }

    private byte[] mutate(byte[] bytes) {
        ClassFile file = ClassFile.of();
        return file.transformClass(file.parse(bytes), ClassTransform.transformingMethods(
                (method) -> this.mutant.methods().contains(method.methodName().stringValue()), (builder, element) -> {
                    if (element instanceof CodeModel code) {
                        change(builder, code);
                    }
                    else {
                        builder.with(element);
                    }
                }));
    }

    private void change(MethodBuilder builder, CodeModel code) {
        this.changed++;
        ClassDesc type = code.parent().orElseThrow().methodTypeSymbol().returnType();
        if (this.mutant.change() == Mutant.Change.MORE && !type.equals(ConstantDescs.CD_boolean)) {
            builder.transformCode(code, (body, element) -> {
                if (element instanceof ReturnInstruction) {
                    more(body, type);
                }
                body.with(element);
            });
        }
        else {
            builder.withCode((body) -> returnConstant(body, TypeKind.from(type)));
        }
    }

    private static void more(CodeBuilder body, ClassDesc type) {
        if (type.equals(ConstantDescs.CD_int)) {
            body.loadConstant(1).iadd();
        }
        else {
            body.loadConstant(3L)
                .invokevirtual(INSTANT, "plusSeconds", MethodTypeDesc.of(INSTANT, ConstantDescs.CD_long));
        }
    }

    private void returnConstant(CodeBuilder body, TypeKind kind) {
        int answer = (this.mutant.change() == Mutant.Change.YES) ? 1 : 0;
        if (kind == TypeKind.REFERENCE) {
            body.aconst_null();
        }
        else if (kind == TypeKind.LONG) {
            body.loadConstant((long) answer);
        }
        else if (kind != TypeKind.VOID) {
            body.loadConstant(answer);
        }
        body.return_(kind);
    }

    /** Run one seed with the mutated class, and return its failure, if any. */
    Optional<Throwable> failure(long seed) throws ReflectiveOperationException {
        try {
            run(seed);
            return Optional.empty();
        }
        catch (InvocationTargetException ex) {
            return Optional.of(ex.getCause());
        }
    }

    private void run(long seed) throws ReflectiveOperationException {
        if (this.mutant.scenario() != null) {
            var play = method(ScriptedScenario.class, "play", String.class, long.class);
            play.invoke(null, this.mutant.scenario().name(), seed);
            return;
        }
        switch (this.mutant.runKind()) {
            case FIGHT -> fight("fight", seed);
            case FIGHT_FOR_ROLES -> fight("fightForRoles", seed);
            case WITH_ARBITER -> {
                Object arbiter = loadClass(PROJECT_PACKAGE + "partition.DatabaseArbiter").getConstructor(Duration.class)
                    .newInstance(Duration.ofSeconds(15));
                method(Chaos.class, "fightWithArbiter", long.class,
                        loadClass(PROJECT_PACKAGE + "PartitionToleranceStrategy"))
                    .invoke(null, seed, arbiter);
            }
            case ENTITIES -> fight("withEntities", seed);
            case DIVERGING_ENTITIES -> method(Chaos.class, "withEntities", long.class,
                    loadClass(PROJECT_PACKAGE + "PartitionToleranceStrategy"))
                .invoke(null, seed, loadClass(PROJECT_PACKAGE + "partition.Divergence").getConstructor().newInstance());
            case TRANSACTIONS -> method(TransactionRun.class, "play", long.class).invoke(null, seed);
            case PRESET -> method(PresetRun.class, "play", long.class).invoke(null, seed);
            case CRASH_OF_THREE -> method(Churn.class, "crashOfThree", long.class).invoke(null, seed);
        }
    }

    private void fight(String life, long seed) throws ReflectiveOperationException {
        Object tolerance = loadClass(PROJECT_PACKAGE + "internal.core.partition.MajorityQuorum")
            .getConstructor(int.class, boolean.class)
            .newInstance(1, true);
        method(Chaos.class, life, long.class, loadClass(PROJECT_PACKAGE + "PartitionToleranceStrategy")).invoke(null,
                seed, tolerance);
    }

}
