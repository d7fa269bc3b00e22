package io.processhub.internal.autoconfigure.properties;

import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

import io.processhub.hazelcast.HazelcastDiscovery;
import io.processhub.internal.runtime.EscapingLogger;
import io.processhub.internal.runtime.HubStartException;
import io.processhub.internal.runtime.Suggestion;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.Environment;

/**
 * Finds settings that nothing would hear of: misspelt ones, those at a wrong place, and
 * for one of several hubs those of the Hazelcast member that all share. Environment
 * variables and system properties are left alone, as Boot does.
 */
public final class HubKeys {

    /** Kubernetes names variables so if there is a service called processhub. */
    private static final Set<String> OF_A_SERVICE = Set.of("service", "port");

    private static final Logger log = EscapingLogger.of(HubKeys.class);

    private static final UnboundElementsSourceFilter CHECKED = new UnboundElementsSourceFilter();

    /** Settings of the cluster that each hub may have for itself. */
    private static final Set<String> OF_A_HUB = Set.of("weight", "labels");

    /** Its value stays out of reports. */
    static final String SECRET = "secret";

    /** Bound later, to what the child type says. */
    static final String ARGS = "args";

    private final ConfigurationPropertyName own;

    private final boolean flat;

    /**
     * Settings of a hub.
     * @param own what they stand under
     */
    HubKeys(ConfigurationPropertyName own) {
        this.own = own;
        this.flat = own.equals(HubScopedPropertySource.FLAT);
    }

    /**
     * Looks at the settings of an only hub, or those that all hubs inherit. Other names
     * beside them are not ours, unless they look like one that is.
     * @throws RuntimeException one that Boot reports with property, value, file and line
     */
    public static void requireKnown(Environment environment) {
        MapKeys.requireWhole(environment);
        requireNamedHubs(environment);
        HubKeys keys = new HubKeys(HubScopedPropertySource.FLAT);
        ConfigurationPropertySources.get(environment).forEach((source) -> {
            keys.requireKnown(source);
            keys.warnOfOthers(source, environment);
        });
    }

    /** Their names alone, as a text or a list, would name no hub. */
    private static void requireNamedHubs(Environment environment) {
        for (String list : List.of(HubNames.HUBS.toString(), HubNames.HUBS + "[0]")) {
            String value = environment.getProperty(list, "");
            if (!value.isBlank()) {
                String hub = value.split(",")[0].strip();
                throw Setting.invalid(list, value, value + " (expected: settings under the name of each hub, such as "
                        + HubNames.HUBS + "." + hub + ".hub-id: " + hub + ")", null);
            }
        }
    }

    /**
     * Variables of the environment and system properties may be meant for others, so that
     * one at a wrong place is no error. It sets nothing, though.
     */
    private void warnOfOthers(ConfigurationPropertySource source, Environment environment) {
        if (source instanceof IterableConfigurationPropertySource listed && !CHECKED.apply(source)) {
            listed.stream()
                .filter((name) -> this.own.isAncestorOf(name) && !SettingPlaces.isRead(name)
                        && !OF_A_SERVICE.contains(name.getElement(1, Form.UNIFORM)))
                .forEach((name) -> {
                    List<String> places = SettingPlaces.of(name.getLastElement(Form.UNIFORM), null);
                    if (!places.isEmpty() && places.stream().noneMatch(environment::containsProperty)) {
                        log.warn("{} sets nothing; the hub reads {}", name, String.join(", ", places));
                    }
                });
        }
    }

    /**
     * Looks at all settings of the hub.
     * @throws RuntimeException one that Boot reports with property, value, file and line
     */
    public void requireKnown(ConfigurationPropertySource source) {
        if (source instanceof IterableConfigurationPropertySource listed && CHECKED.apply(source)) {
            listed.stream()
                .filter((name) -> this.own.equals(name) && !this.flat || this.own.isAncestorOf(name))
                .forEach((name) -> require(listed, name));
        }
    }

    private void require(ConfigurationPropertySource source, ConfigurationPropertyName name) {
        ConfigurationProperty property = source.getConfigurationProperty(name);
        Object value = (property != null) ? property.getValue() : null;
        String reason = this.own.equals(name) ? ofHub(value) : reason(name, value);
        if (reason != null && name.getLastElement(Form.UNIFORM).equals(SECRET)) {
            throw new HubStartException(name + ": " + reason + ".", "Put the secret where it is expected.");
        }
        if (reason != null) {
            throw Setting.invalid(name.toString(), value, reason, null);
        }
    }

    /** An empty hub has the empty text as its value. */
    private static @Nullable String ofHub(@Nullable Object value) {
        return (value == null || value.toString().isEmpty()) ? null
                : value + " (expected: settings of the hub, such as distribution.strategy)";
    }

    private @Nullable String reason(ConfigurationPropertyName name, @Nullable Object value) {
        int first = this.own.getNumberOfElements();
        ResolvableType type = ResolvableType.forClass(ProcessHubProperties.class);
        for (int i = first; i < name.getNumberOfElements(); i++) {
            String element = name.getElement(i, Form.UNIFORM);
            Class<?> raw = type.resolve(Object.class);
            if (raw == Map.class) {
                return (name.isNumericIndex(i) && element.equals("0")) ? "a list (expected: names with their values)"
                        : name.chop(i).equals(SettingPlaces.KUBERNETES) ? unknownOfKubernetes(name, value) : null;
            }
            if (raw == ProcessHubProperties.Child.class && element.equals(ARGS)) {
                return null;
            }
            if (raw == ClusterProperties.class && !this.flat && !OF_A_HUB.contains(element)) {
                return "All hubs of an application share one Hazelcast member (expected: processhub.cluster."
                        + name.getElement(i, Form.ORIGINAL) + ")";
            }
            ResolvableType next = name.isNumericIndex(i) ? type.asCollection().getGeneric() : component(raw, element);
            if (next == null) {
                String unknown = name.getElement(i, Form.ORIGINAL);
                List<String> places = SettingPlaces.of(element, value).stream().map(this::ofOwn).toList();
                return (this.flat && i == first) ? resembling(unknown, places) : unknown(raw, unknown, places);
            }
            type = next;
        }
        return null;
    }

    private @Nullable String unknownOfKubernetes(ConfigurationPropertyName name, @Nullable Object value) {
        List<String> known = HazelcastDiscovery.kubernetesProperties();
        String element = name.getLastElement(Form.ORIGINAL);
        return known.contains(element) ? null
                : unknown(element, known, SettingPlaces.of(name.getLastElement(Form.UNIFORM), value));
    }

    private static @Nullable ResolvableType component(Class<?> type, String element) {
        return type.isRecord() ? Arrays.stream(type.getRecordComponents())
            .filter((component) -> component.getName().toLowerCase(Locale.ROOT).equals(element))
            .findFirst()
            .map((component) -> ResolvableType.forMethodReturnType(component.getAccessor()))
            .orElse(null) : null;
    }

    /** The members of all hubs share what is under {@code processhub.cluster}. */
    private String ofOwn(String place) {
        return place.startsWith("processhub.cluster.") ? place
                : this.own + place.substring(HubScopedPropertySource.FLAT.toString().length());
    }

    /**
     * Other names may be those of the application; what looks like ours is misspelt or at
     * the wrong place.
     */
    private static @Nullable String resembling(String element, List<String> places) {
        if (!places.isEmpty()) {
            return "There is no setting '" + element + "' here (expected: " + String.join(", or ", places) + ")";
        }
        String suggestion = Suggestion.didYouMean(element, names(ProcessHubProperties.class));
        return suggestion.isEmpty() ? null : "There is no setting '" + element + "' here" + suggestion;
    }

    private static List<String> names(Class<?> type) {
        return Arrays.stream(type.getRecordComponents())
            .map(RecordComponent::getName)
            .map(DataObjectPropertyName::toDashedForm)
            .toList();
    }

    private static String unknown(Class<?> type, String element, List<String> places) {
        if (type == List.class) {
            return "There is no setting '" + element + "' here (expected: a list, with a dash before each part)";
        }
        if (!type.isRecord()) {
            return "There is no such setting of a hub (expected: a value one level above)";
        }
        return unknown(element, names(type), places);
    }

    private static String unknown(String element, List<String> known, List<String> places) {
        return "There is no setting '" + element + "' here (expected: " + String.join(", ", known) + ")"
                + (places.isEmpty() ? Suggestion.didYouMean(element, known)
                        : "; there is " + String.join(", and ", places));
    }

}
