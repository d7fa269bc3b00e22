package io.processhub.internal.spring.autoconfigure.properties;

import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.util.ReflectionUtils;

/**
 * The settings that must be identical on all members, as the map of properties that
 * members exchange. The map contains the names and the options of the selected
 * strategies. It omits the options of strategies that are not selected.
 */
public final class ComparedSettings {

    private final Map<String, String> values = new TreeMap<>();

    private ComparedSettings() {
    }

    /** Return the compared settings of a hub, keyed by property name. */
    public static Map<String, String> of(ProcessHubProperties hub) {
        ComparedSettings settings = new ComparedSettings();
        settings.add("distribution", hub.distribution().strategy(), hub.distribution());
        settings.add("redundancy", hub.redundancy().strategy(), hub.redundancy());
        settings.add("partition-tolerance", hub.partitionTolerance().strategy(), hub.partitionTolerance());
        if (hub.partitionTolerance().initialMapQuorum() > 0) {
            settings.add("lease-duration", hub.leaseDuration());
        }
        return settings.values;
    }

    /**
     * Bind the settings received from another member. All other properties have their
     * default values.
     */
    public static ProcessHubProperties read(Map<String, String> values) {
        return new Binder(new MapConfigurationPropertySource(values)).bindOrCreate("processhub",
                ProcessHubProperties.class);
    }

    private void add(String kind, String chosen, Record strategies) {
        add(kind + ".strategy", chosen);
        addParts(strategies, (name, options) -> {
            if (name.equals(chosen)) {
                addParts((Record) options, (option, value) -> add(kind + "." + chosen + "." + option, value));
            }
        });
    }

    private void add(String name, Object value) {
        this.values.put("processhub." + name, value.toString());
    }

    /** Pass each record component that is set to the consumer. */
    private static void addParts(Record settings, BiConsumer<String, Object> consumer) {
        Arrays.stream(settings.getClass().getRecordComponents()).forEach((component) -> {
            Object value = ReflectionUtils.invokeMethod(component.getAccessor(), settings);
            if (value != null) {
                consumer.accept(DataObjectPropertyName.toDashedForm(component.getName()), value);
            }
        });
    }

}
