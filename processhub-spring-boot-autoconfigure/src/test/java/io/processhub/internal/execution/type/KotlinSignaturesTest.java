package io.processhub.internal.execution.type;

import java.util.Map;

import io.processhub.CallOptions;
import io.processhub.ChildKey;
import io.processhub.HubProcess;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.test.ChildTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.MergedAnnotation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Tests Kotlin functions whose JVM methods have other signatures. */
@Tag("kotlin")
@Tag("calls")
@Tag("messages")
class KotlinSignaturesTest {

    private static final ChildMethods LATER = ChildMethods.of(ResolvableType.forClass(KotlinSignatures.Later.class));

    @Test
    void resultIsRejectedAtStartup() {
        assertThatThrownBy(() -> childType(KotlinSignatures.Safe.class))
            .hasMessageContainingAll("Lock.unlock uses kotlin.Result", "sealed class");
    }

    @Test
    void unsupportedSuspendFunctionDoesNotFailStartup() {
        assertThat(childType(KotlinSignatures.Feed.class).name()).isEqualTo("safe");
    }

    private static ChildType childType(Class<?> type) {
        DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
        RootBeanDefinition definition = new RootBeanDefinition(type);
        definition.setScope("prototype");
        beans.registerBeanDefinition("safe", definition);
        HubProcess annotation = MergedAnnotation.of(HubProcess.class, Map.of("value", "safe")).synthesize();
        return ChildType.of(annotation, "safe", type, beans);
    }

    @ParameterizedTest
    @ValueSource(
            classes = { KotlinSignatures.Lock.class, KotlinSignatures.Results.class, KotlinSignatures.Wrapped.class })
    void callerRejectsResultAndErasedValueClasses(Class<?> api) {
        assertThatThrownBy(() -> ChildClient.of(api, ChildKey.of("a"), CallOptions.defaults(), (_, method, _, _) -> {
            throw new AssertionError(method);
        }, ValueJson.PLAIN)).hasMessageMatching(".* uses .*(sealed|data) class.*");
    }

    @Test
    void valueClassesArrive() {
        try (ChildTestKit kit = ChildTestKit
            .withoutRun(KotlinSignatures.Echo.class, (_) -> new KotlinSignatures.Echo(), null)
            .start()) {
            assertThat(KotlinSignatures.echoes(kit.client(KotlinSignatures.Unboxed.class))).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            wrapped(java.lang.String)         | ["a"] | a
            nullable(long)                    | [1]   | 1
            both(long)                        | [1]   | 1
            extended(long)                    | [1]   | 1 30 none
            extended(long,int)                | [1,2] | 1 2 none
            """)
    void storedMessageSurvivesHarmlessChange(String signature, String args, String expected) throws Throwable {
        ChildMethods.Target target = LATER.findStored("com.example.Earlier#" + signature);
        assertThat(target).isNotNull();
        assertThat(target.call(new KotlinSignatures.Later(),
                ValueJson.PLAIN.readAll(args, target.types(), (_, _) -> true)))
            .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = { "required(long)", "wrapped-Ab_c-12(java.lang.String)", "wrapped(long)",
            "nullable(long,int)", "extended(java.lang.Long)" })
    void storedMessageWaitsAfterOtherChanges(String signature) {
        assertThat(LATER.findStored("com.example.Earlier#" + signature)).isNull();
    }

}
