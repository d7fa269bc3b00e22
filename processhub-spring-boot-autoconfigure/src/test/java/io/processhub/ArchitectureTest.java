package io.processhub;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import com.hazelcast.core.HazelcastInstance;
import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaPackage;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import io.processhub.internal.core.settings.HubSettings;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/** Checks package dependencies and the restrictions on pure packages. */
@Tag("project")
@Tag("extended")
class ArchitectureTest {

    /** The packages of {@code internal}. Each may use only those before it. */
    private static final List<String> LAYERS = List.of("support", "core", "cluster", "storage", "execution", "feature",
            "member", "hazelcast", "spring");

    private static final JavaClasses CLASSES = importing(
            (importer) -> importer.withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .importPackages(Architecture.ROOT));

    /**
     * Import classes without resolving their dependencies, because the rules check only
     * direct references.
     */
    private static JavaClasses importing(Function<ClassFileImporter, JavaClasses> classes) {
        return ArchConfiguration.withThreadLocalScope((configuration) -> {
            configuration.setResolveMissingDependenciesFromClassPath(false);
            return classes.apply(new ClassFileImporter());
        });
    }

    @Test
    void layersUseOnlyEarlierOnes() {
        Architecture.layersUseOnlyEarlierOnes(LAYERS).check(CLASSES);
    }

    @Test
    void everyInternalPackageBelongsToALayer() {
        assertThat(CLASSES.getPackage(Architecture.ROOT + ".internal").getSubpackages())
            .map(JavaPackage::getRelativeName)
            .hasSameElementsAs(LAYERS);
    }

    @Test
    void everyPackageStandsInTheTable() {
        Set<String> known = Architecture.TABLE.keySet()
            .stream()
            .map(Architecture::packageName)
            .collect(Collectors.toSet());
        Set<String> found = CLASSES.stream()
            .filter((type) -> !type.getSimpleName().equals("package-info"))
            .map(Architecture::moduleOf)
            .collect(Collectors.toCollection(TreeSet::new));
        assertThat(found).isSubsetOf(known).hasSameSizeAs(known);
    }

    @ParameterizedTest(name = "from ''{0}''")
    @MethodSource("packages")
    void arrowsPointUpTheTable(String name) {
        Architecture.dependenciesOf(name).check(CLASSES);
    }

    @Test
    void childAndMailboxUseNoFurtherFeatures() {
        assertThat(Architecture.featureUses(CLASSES)).hasSameElementsAs(Architecture.FEATURE_USES);
    }

    static Set<String> packages() {
        return Architecture.TABLE.keySet();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("rules")
    void theRuleHolds(ArchRule rule) {
        rule.check(CLASSES);
    }

    static Stream<Named<ArchRule>> rules() {
        return Stream.of(Architecture.noCycles(), Architecture.pureClassesUseTheJdkOnly(),
                Architecture.theAnnotationUsesSpringsStereotypesOnly(), Architecture.hazelcastStaysInItsPackage(),
                Architecture.hazelcastInternalsStayInTheBridge(), Architecture.springStaysOutOfTheHazelcastPackage(),
                Architecture.testLibrariesStayInThePackageForTests(), Architecture.noThreads(),
                Architecture.noConcurrency(), Architecture.onlyTheViewIsAConcurrentMap(),
                Architecture.onlyTheRootUsesFutures(), Architecture.noSynchronizedMethods(),
                Architecture.noSynchronizedBlocks(), Architecture.noClockOrRandomTypes(),
                Architecture.noCallsForTimeOrRandomness(), Architecture.onlyTheEscapingLoggerIsUsed(),
                Architecture.applicationCodeRunsOnIsolatedThreads(), Architecture.everyPackageIsNullMarked(),
                Architecture.hazelcastIsNamedWhereItIs(), Architecture.constructorsTakeWhatTheyNeed(),
                Architecture.publicTypesExposeNoInternalOnes())
            .map((rule) -> Named.of(rule.getDescription(), rule));
    }

    @ParameterizedTest
    @EnumSource
    void onlyTheOwnersHandleAConcern(Concern concern) {
        concern.rule().check(CLASSES);
        theRuleFindsWhoBreaksIt(concern.rule(), RuleBreakers.OwnsNothing.class);
    }

    @ParameterizedTest(name = "{1} breaks: {0}")
    @MethodSource("breakers")
    void theRuleFindsWhoBreaksIt(ArchRule rule, Class<?> breaker) {
        JavaClasses classes = importing((importer) -> importer.importClasses(breaker));
        assertThatExceptionOfType(AssertionError.class).isThrownBy(() -> rule.check(classes))
            .withMessageContaining(breaker.getSimpleName());
    }

    static Stream<Arguments> breakers() {
        return Stream.of(breaks(Architecture.dependenciesOf(""), RuleBreakers.PointsDown.class),
                breaks(Architecture.layersUseOnlyEarlierOnes(LAYERS), RuleBreakers.PointsDown.class),
                breaks(Architecture.pureClassesUseTheJdkOnly(), RuleBreakers.KnowsSpring.class,
                        RuleBreakers.KnowsHazelcast.class, RuleBreakers.KnowsJackson.class, RuleBreakers.Logs.class),
                breaks(Architecture.hazelcastStaysInItsPackage(), RuleBreakers.KnowsHazelcast.class),
                breaks(Architecture.hazelcastInternalsStayInTheBridge(), RuleBreakers.UsesHazelcastInternals.class),
                breaks(Architecture.testLibrariesStayInThePackageForTests(), ArchitectureTest.class),
                breaks(Architecture.noThreads(), RuleBreakers.StartsThreads.class),
                breaks(Architecture.noConcurrency(), RuleBreakers.Locks.class, RuleBreakers.CountsAtomically.class,
                        RuleBreakers.Waits.class),
                breaks(Architecture.onlyTheViewIsAConcurrentMap(), RuleBreakers.SharesAMap.class),
                breaks(Architecture.noSynchronizedMethods(), RuleBreakers.SynchronizesMethods.class),
                breaks(Architecture.noSynchronizedBlocks(), RuleBreakers.SynchronizesBlocks.class),
                breaks(Architecture.noClockOrRandomTypes(), RuleBreakers.HasAClock.class, RuleBreakers.HasDice.class,
                        RuleBreakers.HasDiceOfItsThread.class),
                breaks(Architecture.noCallsForTimeOrRandomness(), RuleBreakers.AsksForTheInstant.class,
                        RuleBreakers.RefersToTheInstant.class, RuleBreakers.AsksForTheDate.class,
                        RuleBreakers.AsksForMillis.class, RuleBreakers.AsksForNanos.class,
                        RuleBreakers.AsksForANumber.class, RuleBreakers.AsksForAnId.class, RuleBreakers.Shuffles.class),
                breaks(Architecture.onlyTheEscapingLoggerIsUsed(), RuleBreakers.Logs.class),
                breaks(Architecture.publicTypesExposeNoInternalOnes(), ApiBreakers.Extends.class,
                        ApiBreakers.Takes.class, ApiBreakers.ReturnsAList.class, ApiBreakers.HasAnArray.class,
                        ApiBreakers.Throws.class),
                breaks(Architecture.everyPackageIsNullMarked(), HazelcastInstance.class),
                breaks(Architecture.hazelcastIsNamedWhereItIs(), RuleBreakers.HazelcastClaims.class))
            .flatMap((some) -> some);
    }

    private static Stream<Arguments> breaks(ArchRule rule, Class<?>... breakers) {
        return Stream.of(breakers)
            .map((breaker) -> arguments(Named.of(rule.getDescription(), rule),
                    Named.of(breaker.getSimpleName(), breaker)));
    }

    @Test
    void aConstructorThatTakesEverythingIsFound() {
        JavaClasses classes = importing((importer) -> importer.importClasses(RuleBreakers.TakesEverything.class,
                RuleBreakers.Everything.class));
        assertThatExceptionOfType(AssertionError.class)
            .isThrownBy(() -> Architecture.constructorsTakeWhatTheyNeed().check(classes))
            .withMessageContaining("TakesEverything");
    }

    @Test
    void aCycleIsFound() {
        JavaClasses classes = importing((importer) -> importer.importClasses(RuleBreakers.PointsDown.class,
                HubSettings.class, DistributionStrategy.class));
        assertThatExceptionOfType(AssertionError.class).isThrownBy(() -> Architecture.noCycles().check(classes))
            .withMessageContaining("Cycle detected");
    }

    @Test
    void theTableNamesNoPackageTwiceAndPointsUpward() {
        Set<String> above = new TreeSet<>();
        Architecture.TABLE.forEach((name, uses) -> {
            assertThat(uses).isSubsetOf(above);
            above.add(name);
        });
    }

}
