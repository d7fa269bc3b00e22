package io.processhub.internal.spring.autoconfigure.properties;

import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

import io.processhub.internal.hazelcast.HazelcastDiscovery;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.internal.support.text.Suggestion;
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
 * Detects properties that would be silently ignored: misspelled properties, misplaced
 * properties, and properties of the shared Hazelcast member that are set for one of
 * several hubs. As in Spring Boot, environment variables and system properties never
 * cause a failure.
 */
public final class HubPropertyNameValidator {

    /**
     * Name elements to ignore. For a service named processhub, Kubernetes sets variables
     * such as {@code PROCESSHUB_SERVICE_HOST} and {@code PROCESSHUB_PORT}.
     */
    private static final Set<String> KUBERNETES_SERVICE_ELEMENTS = Set.of("service", "port");

    private static final Logger log = EscapingLogger.of(HubPropertyNameValidator.class);

    private static final UnboundElementsSourceFilter CHECKED = new UnboundElementsSourceFilter();

    /** Cluster properties that can be set separately for each hub. */
    private static final Set<String> PER_HUB_CLUSTER_PROPERTIES = Set.of("weight", "labels");

    /** Name of the property whose value must not appear in reports. */
    private static final ConfigurationPropertyName RECEIVERS = ConfigurationPropertyName
        .of("processhub.messages.receivers");

    static final String SECRET = "secret";

    /**
     * Name of the property that holds a child's arguments. {@link ArgsBinder} checks the
     * names below it.
     */
    static final String ARGS = "args";

    private final ConfigurationPropertyName own;

    private final boolean flat;

    /**
     * Create a validator for the properties of one hub.
     * @param own the property prefix of the hub
     */
    HubPropertyNameValidator(ConfigurationPropertyName own) {
        this.own = own;
        this.flat = own.equals(HubScopedPropertySource.FLAT);
    }

    /**
     * Validate the top-level properties, which configure a single hub or are inherited by
     * all hubs. An unknown name directly under {@code processhub} may belong to the
     * application, so it is rejected only if it resembles a known name.
     * @throws RuntimeException an exception that Spring Boot reports with the property,
     * value, file and line
     */
    public static void requireKnown(Environment environment) {
        MapKeyValidator.validate(environment);
        requireNamedHubs(environment);
        HubPropertyNameValidator keys = new HubPropertyNameValidator(HubScopedPropertySource.FLAT);
        ConfigurationPropertySources.get(environment).forEach((source) -> {
            keys.requireKnown(source);
            keys.warnAboutMisplacedVariables(source, environment);
        });
    }

    /** Reject a plain string or list of hub names, which would define no hub. */
    private static void requireNamedHubs(Environment environment) {
        for (String list : List.of(HubNames.HUBS.toString(), HubNames.HUBS + "[0]")) {
            String value = environment.getProperty(list, "");
            if (!value.isBlank()) {
                String hub = value.split(",")[0].strip();
                throw PropertyValidation.invalid(list, value,
                        "A list of names does not define any hub. Set a property under the name of each hub, such as "
                                + HubNames.HUBS + "." + hub + ".hub-id: " + hub);
            }
        }
    }

    /**
     * Warn about misplaced environment variables and system properties. They have no
     * effect, but they are not errors because they may be intended for other software.
     */
    private void warnAboutMisplacedVariables(ConfigurationPropertySource source, Environment environment) {
        if (source instanceof IterableConfigurationPropertySource listed && !CHECKED.apply(source)) {
            listed.stream()
                .filter((name) -> RECEIVERS.isAncestorOf(name) && reason(name, null) != null)
                .forEach((name) -> log
                    .warn("Property {} may have no effect. In an environment variable, omit the dashes of names, as in"
                            + " PROCESSHUB_MESSAGES_RECEIVERS_SMSOUT_MAXCONCURRENT for the type sms-out", name));
            listed.stream()
                .filter((name) -> this.own.isAncestorOf(name) && !KnownPropertyNames.isRead(name)
                        && !KUBERNETES_SERVICE_ELEMENTS.contains(name.getElement(1, Form.UNIFORM)))
                .forEach((name) -> {
                    List<String> places = KnownPropertyNames.of(name.getLastElement(Form.UNIFORM), null);
                    if (!places.isEmpty() && places.stream().noneMatch(environment::containsProperty)) {
                        log.warn("Property {} has no effect; use {} instead", name, String.join(", ", places));
                    }
                });
        }
    }

    /**
     * Validate all of the hub's properties in the given source.
     * @throws RuntimeException an exception that Spring Boot reports with the property,
     * value, file and line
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
        String reason = this.own.equals(name) ? hubValueError(value) : reason(name, value);
        if (reason != null && name.getLastElement(Form.UNIFORM).equals(SECRET)) {
            throw new HubStartException(name + ": " + reason + ".", "Move the secret to the expected property.");
        }
        if (reason != null) {
            throw PropertyValidation.invalid(name.toString(), value, reason);
        }
    }

    /**
     * Return the error for a value that is set directly on {@code
     * processhub.hubs.<name>}, or {@code null} if there is none. An empty value is
     * allowed, because it declares a hub without settings.
     */
    private static @Nullable String hubValueError(@Nullable Object value) {
        return (value == null || value.toString().isEmpty()) ? null : "A hub cannot be set to the value '" + value
                + "'. Set properties under it instead, such as distribution.strategy.";
    }

    private @Nullable String reason(ConfigurationPropertyName name, @Nullable Object value) {
        int first = this.own.getNumberOfElements();
        ResolvableType type = ResolvableType.forClass(ProcessHubProperties.class);
        for (int i = first; i < name.getNumberOfElements(); i++) {
            String element = name.getElement(i, Form.UNIFORM);
            Class<?> raw = type.resolve(Object.class);
            if (raw == Map.class && type.getGeneric(1).toClass().isRecord() && !name.isNumericIndex(i)) {
                type = type.getGeneric(1);
                continue;
            }
            if (raw == Map.class) {
                return (name.isNumericIndex(i) && element.equals("0")) ? "a list (expected: a map of names to values)"
                        : name.chop(i).equals(KnownPropertyNames.KUBERNETES) ? unknownOfKubernetes(name, value) : null;
            }
            if (raw == ProcessHubProperties.Child.class && element.equals(ARGS)) {
                return null;
            }
            if (raw == ProcessHubProperties.class && !this.flat && element.equals("preset")) {
                return "A preset applies to all hubs of an application. Set processhub.preset instead.";
            }
            if (raw == ClusterProperties.class && !this.flat && !PER_HUB_CLUSTER_PROPERTIES.contains(element)) {
                return "All hubs of an application share one Hazelcast member, so this property cannot be set for one hub."
                        + " Set processhub.cluster." + name.getElement(i, Form.ORIGINAL) + " instead.";
            }
            ResolvableType next = name.isNumericIndex(i) ? type.asCollection().getGeneric() : component(raw, element);
            if (next == null) {
                String unknown = name.getElement(i, Form.ORIGINAL);
                List<String> places = KnownPropertyNames.of(element, value).stream().map(this::withHubPrefix).toList();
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
                : unknown(element, known, KnownPropertyNames.of(name.getLastElement(Form.UNIFORM), value));
    }

    private static @Nullable ResolvableType component(Class<?> type, String element) {
        return type.isRecord() ? Arrays.stream(type.getRecordComponents())
            .filter((component) -> component.getName().toLowerCase(Locale.ROOT).equals(element))
            .findFirst()
            .map((component) -> ResolvableType.forMethodReturnType(component.getAccessor()))
            .orElse(null) : null;
    }

    /**
     * Apply this hub's prefix to a property name, except under {@code
     * processhub.cluster}, which all hubs share.
     */
    private String withHubPrefix(String place) {
        return place.startsWith("processhub.cluster.") ? place
                : this.own + place.substring(HubScopedPropertySource.FLAT.toString().length());
    }

    /**
     * Return an error only if the name is a misplaced or misspelled hub property. Any
     * other name may belong to the application.
     */
    private static @Nullable String resembling(String element, List<String> places) {
        if (!places.isEmpty()) {
            return "There is no setting '" + element + "' here (expected: " + String.join(", or ", places) + ")";
        }
        String suggestion = Suggestion.didYouMean(element, names(ProcessHubProperties.class));
        return suggestion.isEmpty() ? null : "There is no setting '" + element + "' here" + suggestion;
    }

    /** Return the property names of a record's components. */
    static List<String> names(Class<?> type) {
        return Arrays.stream(type.getRecordComponents())
            .map(RecordComponent::getName)
            .map(DataObjectPropertyName::toDashedForm)
            .toList();
    }

    private static String unknown(Class<?> type, String element, List<String> places) {
        if (type == List.class) {
            return "There is no setting '" + element
                    + "' here. The parent property is a list, with a dash before each item.";
        }
        if (!type.isRecord()) {
            return "There is no such hub setting. The parent property takes a single value and has no nested properties.";
        }
        return unknown(element, names(type), places);
    }

    private static String unknown(String element, List<String> known, List<String> places) {
        return "There is no setting '" + element + "' here (expected: " + String.join(", ", known) + ")"
                + (places.isEmpty() ? Suggestion.didYouMean(element, known)
                        : "; did you mean " + String.join(", or ", places) + "?");
    }

}
