package io.processhub.internal.spring.autoconfigure;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

import io.processhub.ProcessHubTemplate;
import io.processhub.hazelcast.MapQuorum;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.execution.event.EventRelay;
import io.processhub.internal.execution.event.Hooks;
import io.processhub.internal.execution.type.SpringChildTypes;
import io.processhub.internal.feature.source.ChildSources;
import io.processhub.internal.hazelcast.OtherClusterDetector;
import io.processhub.internal.hazelcast.SingleWriterCheck;
import io.processhub.internal.member.hub.HubLifecycle;
import io.processhub.internal.member.hub.HubParts;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.member.setup.HubConfigSummary;
import io.processhub.internal.spring.autoconfigure.properties.DurabilityProperties.Store;
import io.processhub.internal.spring.autoconfigure.properties.HubNames;
import io.processhub.internal.spring.autoconfigure.properties.HubPropertyNameValidator;
import io.processhub.internal.spring.autoconfigure.properties.HubScopedProperties;
import io.processhub.internal.spring.autoconfigure.properties.PropertyValidation;
import io.processhub.internal.spring.autoconfigure.properties.StaticChildren;
import io.processhub.internal.storage.state.StateSettings;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.internal.support.text.Suggestion;
import io.processhub.runtime.DurableStates;
import io.processhub.runtime.RegistryStore;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.beans.factory.BeanRegistrar;
import org.springframework.beans.factory.BeanRegistry;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.web.context.reactive.ConfigurableReactiveWebEnvironment;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Registers the beans of the single hub, or of each hub that {@code processhub.hubs}
 * names. Invalid properties of any hub fail the application's startup. After
 * ahead-of-time processing, Spring calls this registrar again at run time.
 */
public final class HubRegistrar implements BeanRegistrar {

    /** The property that names the hub to inject where there is no qualifier. */
    static final String PRIMARY = "processhub.primary";

    private static final Logger log = EscapingLogger.of(HubRegistrar.class);

    private static final String AUTHENTICATION = "processhub.calls.propagate-authentication";

    static final String JDBC = "org.springframework.jdbc.core.JdbcTemplate";

    @Override
    public void register(BeanRegistry registry, Environment environment) {
        if (environment instanceof ConfigurableEnvironment configurable) {
            DerivedDefaults.applyAll(configurable);
        }
        if (environment instanceof ConfigurableReactiveWebEnvironment
                && environment.getProperty(AUTHENTICATION, "").equalsIgnoreCase("true")) {
            log.warn(
                    "{} reads the SecurityContextHolder, which is empty on WebFlux unless the application fills it. Calls"
                            + " then have no user, so all users share their idempotency keys. Include the user in each key.",
                    AUTHENTICATION);
        }
        List<String> names = HubNames.of(environment);
        if (names.isEmpty()) {
            String store = environment.getProperty("processhub.durability.store", "").strip();
            new Registration(registry, null, false).addAll(true,
                    Arrays.stream(Store.values())
                        .filter((known) -> known.name().equalsIgnoreCase(store))
                        .findFirst()
                        .orElse(Store.NONE));
            return;
        }
        HubPropertyNameValidator.requireKnown(environment);
        List<HubScopedProperties> running = new ArrayList<>();
        String primary = environment.getProperty(PRIMARY, "").strip();
        for (String name : names) {
            HubScopedProperties view = new HubScopedProperties(name, environment);
            boolean enabled = view.properties().enabled();
            new Registration(registry, view, name.equals(primary)).addAll(enabled,
                    view.properties().durability().store());
            if (enabled) {
                running.add(view);
            }
        }
        requireDistinct(running);
        requirePrimary(primary, running.stream().map(HubScopedProperties::name).toList());
    }

    /**
     * Qualify the beans of each named hub with the hub's name, which a
     * {@link BeanRegistrar} cannot do. The qualifier is set with
     * {@code setQualifiedElement}, because one that is set with {@code addQualifier} is
     * lost in ahead-of-time processing.
     */
    static void qualify(ConfigurableListableBeanFactory beans, Environment environment) {
        for (String hub : HubNames.of(environment)) {
            Qualifier qualifier = MergedAnnotation.of(Qualifier.class, Map.of("value", hub)).synthesize();
            for (String name : beans.getBeanDefinitionNames()) {
                if (beans.getBeanDefinition(name) instanceof RootBeanDefinition definition
                        && description(hub).equals(definition.getDescription())) {
                    definition.setQualifiedElement(AnnotatedElementUtils.forAnnotations(qualifier));
                }
            }
        }
    }

    private static String description(String hub) {
        return "Bean of the ProcessHub hub '" + hub + "'";
    }

    private static void requireDistinct(List<HubScopedProperties> hubs) {
        if (hubs.isEmpty()) {
            throw PropertyValidation.invalid("processhub.hubs", null,
                    "No hub is enabled. Enable at least one hub, or set processhub.enabled to false.");
        }
        Map<String, HubScopedProperties> known = new HashMap<>();
        for (HubScopedProperties hub : hubs) {
            HubScopedProperties other = known.put(hub.properties().hubId(), hub);
            if (other != null) {
                throw hub.name().equals(hub.properties().hubId()) ? sameId(other, hub) : sameId(hub, other);
            }
        }
    }

    private static RuntimeException sameId(HubScopedProperties hub, HubScopedProperties other) {
        String id = hub.properties().hubId();
        return PropertyValidation.invalid(hub.realName("processhub.hub-id"), id,
                "Hub '" + other.name() + "' already has the ID '" + id + "'. Give each hub its own ID.");
    }

    private static void requirePrimary(String primary, List<String> names) {
        if (!primary.isEmpty() && !names.contains(primary)) {
            throw PropertyValidation.invalid(PRIMARY, primary, "There is no hub '" + primary + "' here (expected: "
                    + String.join(", ", names) + ")" + Suggestion.didYouMean(primary, names));
        }
    }

    /**
     * Registers the beans of one hub.
     */
    private static final class Registration {

        private final BeanRegistry registry;

        private final @Nullable HubScopedProperties view;

        private final boolean primary;

        /**
         * Create an instance.
         * @param view the configuration of a named hub, or {@code null} for a single hub
         */
        Registration(BeanRegistry registry, @Nullable HubScopedProperties view, boolean primary) {
            this.registry = registry;
            this.view = view;
            this.primary = primary;
        }

        void addAll(boolean enabled, Store store) {
            // Register the map beans even if the hub is disabled on this member, because
            // the member still stores its share of the hub's maps.
            add("processHubMapQuorum", MapQuorum.class, HubBeans::mapQuorum);
            add("processHubMaps", HubMaps.class, HubBeans::maps);
            if (store == Store.JDBC) {
                addJdbcStores();
                add("processHubSingleWriter", SingleWriterCheck.class, HubBeans::singleWriter);
            }
            if (store != Store.NONE) {
                add("processHubDurableStores", DurableStores.class, HubBeans::stores);
            }
            if (!enabled) {
                return;
            }
            add("processHubSettings", HubSettings.class, HubBeans::settings);
            add("processHubChildTypes", SpringChildTypes.class, HubBeans::types);
            add("processHubStaticChildren", StaticChildren.class, HubBeans::children);
            add("processHubEvents", EventRelay.class, HubBeans::events);
            add("processHubHooks", Hooks.class, HubBeans::hooks);
            add("processHubSources", ChildSources.class, HubBeans::sources);
            add("processHubNode", HubNode.class, HubBeans::node);
            if (store == Store.JDBC) {
                add("processHubOtherClusters", OtherClusterDetector.class, HubBeans::otherClusters);
            }
            add("processHubStateKeeping", StateSettings.class, HubBeans::states);
            add("processHub", LocalHub.class, HubBeans::hub);
            add("processHubProfile", HubConfigSummary.class, HubBeans::summary);
            add("processHubLifecycle", HubLifecycle.class, HubBeans::lifecycle);
            add("processHubParts", HubParts.class, HubBeans::parts);
            // ProcessHubAutoConfiguration defines the template of a single hub, because a
            // registrar cannot express @ConditionalOnMissingBean.
            if (this.view != null) {
                add("processHubTemplate", ProcessHubTemplate.class, HubBeans::template);
            }
        }

        private void addJdbcStores() {
            if (!ClassUtils.isPresent(JDBC, null)) {
                throw new HubStartException(
                        "processhub.durability.store is jdbc, but Spring JDBC is not on the class path.",
                        "Add org.springframework.boot:spring-boot-starter-jdbc to the application's dependencies, or"
                                + " set processhub.durability.store to none.",
                        null);
            }
            add("processHubDurableDatabase", DurableDatabase.class, HubBeans::database);
            add("processHubRegistryStore", RegistryStore.class, HubBeans::registryStore);
            add("processHubDurableStates", DurableStates.class, HubBeans::durableStates);
        }

        private <T> void add(String singleHubName, Class<T> type, Function<HubBeans, T> creator) {
            HubScopedProperties view = this.view;
            String name = (view != null) ? HubBeans.beanName(view, type) : singleHubName;
            this.registry.registerBean(name, type, (spec) -> {
                spec.supplier((context) -> {
                    HubBeans beans = new HubBeans(context.bean(HubBeans.Application.class), view, name);
                    return (view != null) ? view.make(() -> creator.apply(beans)) : creator.apply(beans);
                });
                if (view != null) {
                    spec.description(description(view.name()));
                }
                if (this.primary) {
                    spec.primary();
                }
            });
        }

    }

}
