package io.processhub.internal.spring.autoconfigure;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import javax.lang.model.element.Modifier;

import io.processhub.internal.support.startup.HubStartException;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.aot.BeanFactoryInitializationAotContribution;
import org.springframework.beans.factory.aot.BeanFactoryInitializationAotProcessor;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.Environment;
import org.springframework.javapoet.CodeBlock;

/**
 * Fails startup if a property that selects beans ({@link BeanSwitch}) has changed since
 * ahead-of-time processing. Spring evaluates conditions only during that processing, so
 * the new value would be silently ignored. This class is public only because generated
 * code calls it.
 */
public final class AotSwitchCheck {

    private AotSwitchCheck() {
    }

    /**
     * Register the check. It runs when the context is refreshed, because property sources
     * may be added until then.
     * @param processed the state of each switch during ahead-of-time processing
     */
    public static void register(ConfigurableListableBeanFactory beans, Environment environment,
            Map<String, Boolean> processed) {
        BeanFactoryPostProcessor check = (factory) -> requireUnchanged(environment, processed);
        beans.registerSingleton("processHubAotSwitchCheck", check);
    }

    private static void requireUnchanged(Environment environment, Map<String, Boolean> processed) {
        for (BeanSwitch candidate : BeanSwitch.values()) {
            Boolean before = processed.get(candidate.name());
            if (before != null && before != candidate.isOn(environment)) {
                throw new HubStartException(
                        candidate.properties() + " selects beans and has changed since ahead-of-time processing: the"
                                + " feature was " + (before ? "on and is now off" : "off and is now on")
                                + ". Spring AOT cannot apply this change at run time.",
                        "Use the same value during ahead-of-time processing (the process-aot goal or the processAot"
                                + " task) and at run time, or start without spring.aot.enabled.");
            }
        }
    }

    /**
     * Generates code that passes the build-time state of each {@link BeanSwitch} to
     * {@link AotSwitchCheck#register}.
     */
    static final class Recorder implements BeanFactoryInitializationAotProcessor {

        @Override
        public @Nullable BeanFactoryInitializationAotContribution processAheadOfTime(
                ConfigurableListableBeanFactory beans) {
            if (!beans.containsLocalBean(ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME)) {
                return null;
            }
            Environment environment = beans.getBean(ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME,
                    Environment.class);
            List<CodeBlock> entries = Stream.of(BeanSwitch.values())
                .filter((candidate) -> candidate.isFixedIn(beans, environment))
                .map((fixed) -> CodeBlock.of("$T.entry($S, $L)", Map.class, fixed.name(), fixed.isOn(environment)))
                .toList();
            if (entries.isEmpty()) {
                return null;
            }
            return (generation,
                    code) -> code.addInitializer(code.getMethods()
                        .add("registerProcessHubSwitchCheck",
                                (method) -> method.addModifiers(Modifier.PRIVATE)
                                    .addParameter(ConfigurableListableBeanFactory.class, "beanFactory")
                                    .addParameter(Environment.class, "environment")
                                    .addStatement("$T.register(beanFactory, environment, $T.ofEntries($L))",
                                            AotSwitchCheck.class, Map.class, CodeBlock.join(entries, ", ")))
                        .toMethodReference());
        }

    }

}
