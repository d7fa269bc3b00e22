package io.processhub.internal.autoconfigure.properties;

import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.util.ReflectionUtils;

/**
 * Settings that have to be the same on all members, as they tell them to each other: the
 * strategies, with the options of the chosen ones only.
 */
public final class ComparedSettings {

    private final Map<String, String> values = new TreeMap<>();

    private ComparedSettings() {
    }

    /** Those of a hub, by the names of their properties. */
    public static Map<String, String> of(ProcessHubProperties hub) {
        ComparedSettings settings = new ComparedSettings();
        settings.add("distribution", hub.distribution().strategy(), hub.distribution());
        settings.add("redundancy", hub.redundancy().strategy(), hub.redundancy());
        settings.add("partition-tolerance", hub.partitionTolerance().strategy(), hub.partitionTolerance());
        if (hub.partitionTolerance().nodesAtFirst() > 0) {
            settings.add("lease-duration", hub.leaseDuration());
        }
        return settings.values;
    }

    /**
     * The settings of another member, as it has told them; the others are the defaults.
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

    /** What is not set is left out. */
    private static void addParts(Record settings, BiConsumer<String, Object> consumer) {
        Arrays.stream(settings.getClass().getRecordComponents()).forEach((component) -> {
            Object value = ReflectionUtils.invokeMethod(component.getAccessor(), settings);
            if (value != null) {
                consumer.accept(DataObjectPropertyName.toDashedForm(component.getName()), value);
            }
        });
    }

}
