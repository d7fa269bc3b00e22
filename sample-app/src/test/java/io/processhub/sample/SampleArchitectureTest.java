package io.processhub.sample;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

@Tag("project")
@Tag("variation")
class SampleArchitectureTest {

    @Test
    void sampleAndItsTestsUseOnlyTheApi() {
        noClasses().should()
            .dependOnClassesThat()
            .resideInAPackage("io.processhub.internal..")
            .check(new ClassFileImporter().importPackagesOf(SampleApplication.class));
    }

}
