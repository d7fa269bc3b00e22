package io.processhub;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.instruction.MonitorInstruction;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.hazelcast.instance.EndpointQualifier;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.CompositeArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;
import io.processhub.internal.CurrentChild;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.execution.transaction.CallTransaction;
import io.processhub.internal.feature.message.DeliveryRules;
import io.processhub.internal.feature.message.MessageWait;
import io.processhub.internal.feature.range.HostedRange;
import io.processhub.internal.feature.range.RangeRules;
import io.processhub.internal.storage.state.StateJournal;
import io.processhub.internal.support.background.AdmissionPolicy;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.size.LazyCollections;
import io.processhub.internal.support.time.Polling;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.NullMarked;
import org.slf4j.LoggerFactory;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noConstructors;

/** The architecture rules that {@link ArchitectureTest} checks. */
final class Architecture {

    static final String ROOT = "io.processhub";

    /** Maps an API package to the package under {@code internal} that it counts as. */
    private static final Map<String, String> COUNTERPARTS = Map.of(
            "(distribution|redundancy|migration|synchronization|partition|restart)", "core.$1", "runtime",
            "cluster.runtime", "durability", "storage.jdbc", "(actuate|autoconfigure|cloud|test)", "spring.$1");

    /** The other packages that each package may use. The root package is "". */
    static final Map<String, List<String>> TABLE = AllowedDependencies.table();

    /**
     * The optional features that the table allows in {@code child} or {@code mailbox}.
     */
    private static final List<String> FEATURES = List.of("execution.entity", "execution.handover",
            "execution.progress");

    /**
     * Which class in {@code child} or {@code mailbox} uses which class of a feature.
     * Every child runs through these packages, so do not extend this list.
     */
    static final List<String> FEATURE_USES = List.of("ActingClaim -> AlarmBinding", "ActingClaim -> HandoverBinding",
            "BeanLifecycle -> ChildTimers", "BeanLifecycle -> HandoverBinding", "BeanLifecycle -> Passivation",
            "Callee -> WorkHandle", "ChildHost -> ChildTimers", "ChildHost -> ProgressBoard",
            "ChildIdentity -> WorkHandle", "EntityRetirement -> ChildTimers", "EntityRetirement -> EntityMaintenance",
            "ExecutionState -> ClaimStatus", "Incarnation -> ChildTimers", "Incarnation -> TimedChild",
            "IncarnationContext -> HandoverBinding", "IncarnationContext -> ProgressBoard",
            "IncarnationContext -> WorkHandle", "InvocationExecution -> WorkHandle",
            "MailboxAdapter -> HandoverBinding", "MailboxExecution -> WorkHandle", "MainThread -> WorkHandle",
            "MessageExecution -> WorkHandle", "MigrationPause -> HandoverBinding", "MigrationPause -> StatefulBean",
            "PrewarmedBeans -> HandoverType", "RunningWork -> WorkHandle", "TaskExecution -> WorkHandle");

    private static final Map<String, Set<String>> TIME_AND_RANDOMNESS = Map.of("java.lang.System",
            Set.of("currentTimeMillis", "nanoTime", "getLogger", "out", "err"), "java.lang.Math", Set.of("random"),
            "java.lang.StrictMath", Set.of("random"), "java.util.UUID", Set.of("randomUUID"), "java.util.Collections",
            Set.of("shuffle"), "java.lang.Object", Set.of("wait", "notify", "notifyAll"));

    private Architecture() {
    }

    static String packageName(String name) {
        return name.isEmpty() ? ROOT : ROOT + "." + name;
    }

    /** An API package and its counterpart under {@code internal} form one module. */
    static String moduleOf(JavaClass type) {
        String name = type.getPackageName();
        for (Map.Entry<String, String> counterpart : COUNTERPARTS.entrySet()) {
            name = name.replaceFirst("^" + packageName(counterpart.getKey()) + "$",
                    packageName(counterpart.getValue()));
        }
        return name.replace(ROOT + ".internal", ROOT);
    }

    private static DescribedPredicate<JavaClass> under(String name) {
        return describe("under " + name, (type) -> (moduleOf(type) + ".").startsWith(packageName(name) + "."));
    }

    private static DescribedPredicate<JavaClass> in(List<String> names) {
        List<String> modules = names.stream().map(Architecture::packageName).toList();
        return describe("in " + modules, (type) -> modules.contains(moduleOf(type)));
    }

    /** Classes that must not use frameworks, threads, clocks or randomness. */
    private static DescribedPredicate<JavaClass> pure() {
        return in(List.of("")).or(under("core"))
            .or(belongToAnyOf(CallTransaction.class, StateJournal.class, DeliveryRules.class, MessageWait.class,
                    AdmissionPolicy.class, HostedRange.class, RangeRules.class, LazyCollections.class))
            .and(not(belongToAnyOf(HubProcess.class, HubEntity.class, CurrentChild.class)))
            .as("pure classes");
    }

    /** A layer must not use the layers that follow it in the list. */
    static ArchRule layersUseOnlyEarlierOnes(List<String> layers) {
        return CompositeArchRule
            .of(IntStream.range(1, layers.size())
                .mapToObj((index) -> noClasses().that(underAny(layers.subList(0, index)).or(in(List.of(""))))
                    .should()
                    .dependOnClassesThat(under(layers.get(index))))
                .toList())
            .as("each layer uses only earlier ones");
    }

    private static DescribedPredicate<JavaClass> underAny(List<String> names) {
        return DescribedPredicate.or(names.stream().map(Architecture::under).toList());
    }

    static ArchRule dependenciesOf(String name) {
        return noClasses().that(in(List.of(name)))
            .should()
            .dependOnClassesThat(resideInAPackage(ROOT + "..").and(not(in(TABLE.get(name)).or(in(List.of(name))))))
            .allowEmptyShould(true)
            .as("the package table allows all dependencies of " + packageName(name));
    }

    /** Return the actual dependencies, in the form of {@link #FEATURE_USES}. */
    static List<String> featureUses(JavaClasses classes) {
        return classes.that(in(List.of("execution.child", "execution.mailbox")))
            .stream()
            .flatMap((type) -> type.getDirectDependenciesFromSelf().stream())
            .filter((use) -> in(FEATURES).test(use.getTargetClass()))
            .map((use) -> outerName(use.getOriginClass()) + " -> " + outerName(use.getTargetClass()))
            .distinct()
            .sorted()
            .toList();
    }

    private static String outerName(JavaClass type) {
        return type.getEnclosingClass().map(Architecture::outerName).orElse(type.getSimpleName());
    }

    static ArchRule noCycles() {
        return SlicesRuleDefinition.slices().assignedFrom(new Packages()).should().beFreeOfCycles();
    }

    static ArchRule pureClassesUseTheJdkOnly() {
        return classes().that(pure())
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage("java..", "org.jspecify.annotations..", ROOT + ".."));
    }

    static ArchRule theAnnotationUsesSpringsStereotypesOnly() {
        return classes().that(belongToAnyOf(HubProcess.class, HubEntity.class))
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage("java..", ROOT, "org.springframework.stereotype",
                    "org.springframework.context.annotation", "org.springframework.beans.factory.annotation",
                    "org.springframework.core.annotation"));
    }

    static ArchRule hazelcastStaysInItsPackage() {
        return noClasses()
            .that(not(under("hazelcast").or(under("spring.autoconfigure"))
                .or(in(List.of("spring.cloud", "spring.metrics", "spring.test")))))
            .should()
            .dependOnClassesThat(resideInAPackage("com.hazelcast.."));
    }

    static ArchRule hazelcastInternalsStayInTheBridge() {
        return noClasses().that(not(in(List.of("hazelcast.bridge"))))
            .should()
            .dependOnClassesThat(
                    resideInAnyPackage("com.hazelcast..internal..", "com.hazelcast..impl..", "com.hazelcast.instance..")
                        .and(not(belongToAnyOf(EndpointQualifier.class))))
            .as("only the bridge package uses Hazelcast's non-public classes");
    }

    static ArchRule testLibrariesStayInThePackageForTests() {
        return noClasses().that(not(in(List.of("spring.test"))))
            .should()
            .dependOnClassesThat(resideInAnyPackage("org.springframework.test..", "org.springframework.boot.test..",
                    "org.junit..", "org.assertj..", "org.awaitility.."));
    }

    /** The {@code tls} package is exempt, because it reads Spring Boot's SSL bundles. */
    static ArchRule springStaysOutOfTheHazelcastPackage() {
        return noClasses().that(under("hazelcast").and(not(under("hazelcast.tls"))))
            .should()
            .dependOnClassesThat(resideInAPackage("org.springframework.."));
    }

    static ArchRule noThreads() {
        return noClasses().that(pure())
            .should()
            .dependOnClassesThat(belongToAnyOf(Thread.class, ThreadGroup.class, ThreadLocal.class, ScopedValue.class,
                    java.util.Timer.class, Process.class, ProcessBuilder.class));
    }

    static ArchRule noConcurrency() {
        return noClasses().that(pure())
            .should()
            .dependOnClassesThat(resideInAPackage("java.util.concurrent..")
                .and(not(belongToAnyOf(ConcurrentHashMap.class, CompletableFuture.class, CompletionStage.class))));
    }

    static ArchRule onlyTheViewIsAConcurrentMap() {
        return noClasses().that(pure().and(not(belongToAnyOf(RegistryView.class))))
            .should()
            .dependOnClassesThat(belongToAnyOf(ConcurrentHashMap.class));
    }

    static ArchRule onlyTheRootUsesFutures() {
        return noClasses().that(pure().and(not(in(List.of("")))))
            .should()
            .dependOnClassesThat(belongToAnyOf(CompletableFuture.class, CompletionStage.class));
    }

    static ArchRule noSynchronizedMethods() {
        return methods().that()
            .areDeclaredInClassesThat(pure())
            .should()
            .notHaveModifier(JavaModifier.SYNCHRONIZED)
            .because("one thread owns a hub's state");
    }

    static ArchRule noSynchronizedBlocks() {
        return classes().that(pure()).should(haveNoMonitors());
    }

    private static ArchCondition<JavaClass> haveNoMonitors() {
        return ArchCondition.from(describe("have no synchronized blocks", (javaClass) -> !hasMonitors(javaClass)));
    }

    private static boolean hasMonitors(JavaClass javaClass) {
        try (InputStream bytes = javaClass.getSource().orElseThrow().getUri().toURL().openStream()) {
            return ClassFile.of()
                .parse(bytes.readAllBytes())
                .methods()
                .stream()
                .flatMap((method) -> method.code().stream())
                .flatMap((code) -> code.elementStream())
                .anyMatch(MonitorInstruction.class::isInstance);
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    static ArchRule noClockOrRandomTypes() {
        return noClasses().that(pure())
            .should()
            .dependOnClassesThat(belongToAnyOf(Time.class, Polling.class, Clock.class, InstantSource.class,
                    Random.class, SplittableRandom.class, SecureRandom.class, ThreadLocalRandom.class)
                .or(resideInAPackage("java.util.random")));
    }

    static ArchRule noCallsForTimeOrRandomness() {
        return noClasses().that(pure())
            .should()
            .accessTargetWhere(JavaAccess.Predicates
                .target(describe("a source of time or randomness", Architecture::isTimeOrRandomness)));
    }

    private static boolean isTimeOrRandomness(AccessTarget target) {
        String owner = target.getOwner().getName();
        return owner.startsWith("java.time.") && target.getName().equals("now")
                || TIME_AND_RANDOMNESS.getOrDefault(owner, Set.of()).contains(target.getName());
    }

    static ArchRule onlyTheEscapingLoggerIsUsed() {
        return noClasses().that(not(belongToAnyOf(EscapingLogger.class)))
            .should()
            .dependOnClassesThat(belongToAnyOf(LoggerFactory.class, System.Logger.class, Logger.class))
            .as("only the logger that escapes text is used");
    }

    /**
     * Threads that are created in any other way inherit their creator's thread-locals.
     */
    static ArchRule applicationCodeRunsOnIsolatedThreads() {
        return noClasses()
            .that(underAny(List.of("execution", "feature", "member", "storage.state", "storage.store"))
                .and(not(under("execution.monitor"))))
            .should()
            .accessTargetWhere(JavaAccess.Predicates.target(
                    describe("a factory method of Thread", (target) -> target.getOwner().isEquivalentTo(Thread.class)
                            && Set.of("ofVirtual", "ofPlatform", "startVirtualThread").contains(target.getName()))));
    }

    static ArchRule everyPackageIsNullMarked() {
        return classes().should(new ArchCondition<>("be in a package that is @NullMarked") {

            @Override
            public void check(JavaClass javaClass, ConditionEvents events) {
                events.add(new SimpleConditionEvent(javaClass, javaClass.getPackage().isAnnotatedWith(NullMarked.class),
                        javaClass.getName() + ": package " + javaClass.getPackageName()));
            }

        });
    }

    /**
     * A class that receives an object with non-private fields can reach and modify all of
     * them, which hides its real dependencies.
     */
    static ArchRule constructorsTakeWhatTheyNeed() {
        return noConstructors().that()
            .areDeclaredInClassesThat()
            .areNotInnerClasses()
            .should(ArchCondition.from(describe("take an object with non-private fields",
                    (constructor) -> constructor.getRawParameterTypes()
                        .stream()
                        .anyMatch((type) -> !type.equals(constructor.getOwner()) && hasOpenFields(type)))));
    }

    private static boolean hasOpenFields(JavaClass type) {
        return type.getPackageName().startsWith(ROOT) && type.getFields()
            .stream()
            .anyMatch((field) -> Collections.disjoint(field.getModifiers(),
                    Set.of(JavaModifier.PRIVATE, JavaModifier.STATIC, JavaModifier.SYNTHETIC)));
    }

    /** Covers supertypes, type arguments, annotations and protected members too. */
    static ArchRule publicTypesExposeNoInternalOnes() {
        return classes().that(describe("are API", Architecture::isApi))
            .should(new ArchCondition<>("expose no internal type") {

                @Override
                public void check(JavaClass type, ConditionEvents events) {
                    exposedBy(type).filter((exposed) -> isInternal(exposed.getBaseComponentType()))
                        .forEach((exposed) -> events.add(
                                SimpleConditionEvent.violated(type, type.getName() + " exposes " + exposed.getName())));
                }

            });
    }

    private static boolean isApi(JavaClass type) {
        return !isInternal(type) && isVisible(type)
                && type.getEnclosingClass().filter(JavaClass::isFullyImported).map(Architecture::isApi).orElse(true);
    }

    private static boolean isInternal(JavaClass type) {
        return type.getName().startsWith(ROOT + ".internal.");
    }

    private static boolean isVisible(HasModifiers element) {
        return !Collections.disjoint(element.getModifiers(), Set.of(JavaModifier.PUBLIC, JavaModifier.PROTECTED));
    }

    private static Stream<JavaClass> exposedBy(JavaClass type) {
        List<JavaType> types = new ArrayList<>(type.getInterfaces());
        type.getSuperclass().ifPresent(types::add);
        types.addAll(type.getTypeParameters());
        type.getAnnotations().forEach((annotation) -> types.add(annotation.getRawType()));
        for (JavaMember member : type.getAllMembers().stream().filter(Architecture::isVisible).toList()) {
            types.addAll(member.getAllInvolvedRawTypes());
            member.getAnnotations().forEach((annotation) -> types.add(annotation.getRawType()));
            if (member instanceof JavaCodeUnit code) {
                types.addAll(code.getExceptionTypes());
            }
        }
        return types.stream().flatMap((exposed) -> exposed.getAllInvolvedRawTypes().stream());
    }

    static ArchRule hazelcastIsNamedWhereItIs() {
        return classes().that()
            .haveSimpleNameStartingWith("Hazelcast")
            .should(ArchCondition.from(under("hazelcast").or(under("spring.autoconfigure"))));
    }

    private record Packages() implements SliceAssignment {

        @Override
        public SliceIdentifier getIdentifierOf(JavaClass javaClass) {
            String name = moduleOf(javaClass);
            return name.equals(ROOT) || name.startsWith(ROOT + ".") ? SliceIdentifier.of(name)
                    : SliceIdentifier.ignore();
        }

        @Override
        public String getDescription() {
            return "packages";
        }

    }

}
