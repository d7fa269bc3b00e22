package io.processhub.internal.autoconfigure;

import io.processhub.autoconfigure.SeveralHubsAutoConfiguration;
import io.processhub.support.TwoHubsApplication;
import org.junit.jupiter.api.Test;

import org.springframework.aot.generate.DefaultGenerationContext;
import org.springframework.aot.generate.GeneratedFiles.Kind;
import org.springframework.aot.generate.InMemoryGeneratedFiles;
import org.springframework.aot.generate.NameGenerator;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.aot.ApplicationContextAotGenerator;
import org.springframework.javapoet.ClassName;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the ahead-of-time processing of an application with several hubs. */
class SeveralHubsAotTest {

    @Test
    void generatedCodeCallsRegistrar() throws Exception {
        MockEnvironment environment = new MockEnvironment();
        for (String property : TwoHubsApplication.HUBS) {
            environment.setProperty(property.substring(0, property.indexOf('=')),
                    property.substring(property.indexOf('=') + 1));
        }
        InMemoryGeneratedFiles files = new InMemoryGeneratedFiles();
        try (AnnotationConfigApplicationContext application = new AnnotationConfigApplicationContext()) {
            application.setEnvironment(environment);
            application.register(SeveralHubsAutoConfiguration.class);
            DefaultGenerationContext generation = new DefaultGenerationContext(
                    new NameGenerator(ClassName.get("io.processhub", "Generated")), files);
            new ApplicationContextAotGenerator().processAheadOfTime(application, generation);
            generation.writeGeneratedContent();
            assertThat(application.getBeanDefinitionNames()).contains("prices", "games");
        }
        StringBuilder source = new StringBuilder();
        for (String name : files.getGeneratedFiles(Kind.SOURCE).keySet()) {
            source.append(files.getGeneratedFileContent(Kind.SOURCE, name));
        }
        assertThat(source).contains("HubRegistrar", ".register(");
        assertThat(source).as("beans of hubs are registered when the application starts")
            .doesNotContain("pricesHubSettings");
    }

}
