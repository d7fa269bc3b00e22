package io.processhub.internal.spring.autoconfigure.properties;

import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

import io.processhub.internal.hazelcast.HazelcastDiscovery;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.core.ResolvableType;

/** Finds the correct name of a property that was set under the wrong prefix. */
final class KnownPropertyNames {

    /** The prefix of the Kubernetes properties, whose names Hazelcast defines. */
    static final ConfigurationPropertyName KUBERNETES = ConfigurationPropertyName
        .of("processhub.cluster.join.kubernetes");

    private static final Map<String, List<String>> STRATEGIES = Map.of("processhub.distribution.strategy",
            DistributionProperties.BUILT_IN, "processhub.redundancy.strategy", RedundancyProperties.BUILT_IN,
            "processhub.migration.strategy", MigrationProperties.BUILT_IN, "processhub.synchronization.strategy",
            ProcessHubProperties.Synchronization.BUILT_IN, "processhub.partition-tolerance.strategy",
            PartitionToleranceProperties.BUILT_IN);

    /** Properties that have user-defined keys or indexes below them. */
    private static final Pattern OPEN = Pattern
        .compile("processhub(hubs|primary|children|messagesreceivers|clusterlabels|clusterjoin(members|kubernetes))");

    private KnownPropertyNames() {
    }

    /**
     * Return the full names of the properties that end with the given element. If the
     * value names a built-in strategy, return only the property that accepts it.
     * @param element a name element, in lower case and without dashes
     */
    static List<String> of(String element, @Nullable Object value) {
        List<String> found = all().stream()
            .filter((name) -> name.getLastElement(Form.UNIFORM).equals(element))
            .map(ConfigurationPropertyName::toString)
            .toList();
        List<String> fitting = found.stream()
            .filter((place) -> STRATEGIES.getOrDefault(place, List.of()).contains(String.valueOf(value)))
            .toList();
        return fitting.isEmpty() ? found : fitting;
    }

    /**
     * Return whether the hub reads a property of this name. Separators are ignored,
     * because each word of an environment variable becomes a separate name element.
     */
    static boolean isRead(ConfigurationPropertyName name) {
        String typed = letters(name);
        return OPEN.matcher(typed).lookingAt()
                || all().stream().map(KnownPropertyNames::letters).anyMatch(typed::equals);
    }

    private static String letters(ConfigurationPropertyName name) {
        return name.toString().replaceAll("[^a-z0-9]", "");
    }

    /** Return the names of all top-level hub properties and of their groups. */
    static List<ConfigurationPropertyName> all() {
        List<ConfigurationPropertyName> all = new ArrayList<>();
        collect(ProcessHubProperties.class, HubScopedPropertySource.FLAT, all);
        HazelcastDiscovery.kubernetesProperties().forEach((key) -> all.add(KUBERNETES.append(key)));
        return all;
    }

    private static void collect(Class<?> group, ConfigurationPropertyName under, List<ConfigurationPropertyName> all) {
        for (RecordComponent component : group.getRecordComponents()) {
            ConfigurationPropertyName name = under.append(DataObjectPropertyName.toDashedForm(component.getName()));
            all.add(name);
            ResolvableType type = ResolvableType.forMethodReturnType(component.getAccessor());
            boolean isList = type.toClass() == List.class;
            Class<?> part = isList ? type.getGeneric().toClass() : type.toClass();
            if (part.isRecord()) {
                collect(part, isList ? name.append("[0]") : name, all);
            }
        }
        if (group == ProcessHubProperties.Child.class) {
            all.add(under.append(HubPropertyNameValidator.ARGS));
        }
    }

}
