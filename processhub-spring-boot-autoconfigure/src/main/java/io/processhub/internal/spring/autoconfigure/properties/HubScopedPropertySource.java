package io.processhub.internal.spring.autoconfigure.properties;

import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;

/**
 * Exposes the properties of one named hub under the top-level names that a single hub
 * uses. For example, {@code processhub.hubs.prices.lease-duration} is found as {@code
 * processhub.lease-duration}. The returned properties retain their real names.
 */
class HubScopedPropertySource implements ConfigurationPropertySource {

    /** Prefix of the top-level properties. */
    static final ConfigurationPropertyName FLAT = ConfigurationPropertyName.of("processhub");

    private final ConfigurationPropertySource source;

    private final ConfigurationPropertyName own;

    private HubScopedPropertySource(ConfigurationPropertySource source, ConfigurationPropertyName own) {
        this.source = source;
        this.own = own;
    }

    /**
     * Return the part of a source that belongs to one hub.
     * @param own the property prefix of the hub
     */
    static ConfigurationPropertySource of(ConfigurationPropertySource source, ConfigurationPropertyName own) {
        return (source instanceof IterableConfigurationPropertySource iterable) ? new Listed(iterable, own)
                : new HubScopedPropertySource(source, own);
    }

    @Override
    public @Nullable ConfigurationProperty getConfigurationProperty(@Nullable ConfigurationPropertyName name) {
        return (name != null && FLAT.isAncestorOf(name)) ? this.source.getConfigurationProperty(toOwn(name, this.own))
                : null;
    }

    @Override
    public ConfigurationPropertyState containsDescendantOf(ConfigurationPropertyName name) {
        return (FLAT.equals(name) || FLAT.isAncestorOf(name)) ? this.source.containsDescendantOf(toOwn(name, this.own))
                : ConfigurationPropertyState.ABSENT;
    }

    /** Convert a top-level property name to its real name under the hub's prefix. */
    static ConfigurationPropertyName toOwn(ConfigurationPropertyName flat, ConfigurationPropertyName own) {
        return FLAT.equals(flat) ? own : own.append(flat.subName(FLAT.getNumberOfElements()));
    }

    /** Variant for a source whose property names can be enumerated. */
    private static final class Listed extends HubScopedPropertySource implements IterableConfigurationPropertySource {

        private final IterableConfigurationPropertySource listed;

        private final ConfigurationPropertyName under;

        Listed(IterableConfigurationPropertySource source, ConfigurationPropertyName own) {
            super(source, own);
            this.listed = source;
            this.under = own;
        }

        @Override
        public Stream<ConfigurationPropertyName> stream() {
            return this.listed.stream()
                .filter(this.under::isAncestorOf)
                .map((name) -> FLAT.append(name.subName(this.under.getNumberOfElements())));
        }

    }

}
