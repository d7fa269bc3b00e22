package io.processhub.internal.spring.autoconfigure.properties;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.core.env.Environment;

/**
 * The configuration of one of several hubs, exposed under the top-level property names.
 * The hub's own properties take precedence over those that all hubs share. The hub ID
 * defaults to the hub's name.
 */
public final class HubScopedProperties {

    private final String name;

    private final ConfigurationPropertyName own;

    private final List<ConfigurationPropertySource> hubSources = new ArrayList<>();

    private final List<ConfigurationPropertySource> shared = new ArrayList<>();

    private final Binder binder;

    private final ProcessHubProperties properties;

    /**
     * Bind the configuration of the named hub.
     * @throws RuntimeException an exception that Spring Boot reports if a property is
     * invalid
     */
    public HubScopedProperties(String name, Environment environment) {
        HubNames.require(name);
        this.name = name;
        this.own = HubNames.HUBS.append(name);
        HubPropertyNameValidator keys = new HubPropertyNameValidator(this.own);
        ConfigurationPropertySources.get(environment).forEach((source) -> {
            keys.requireKnown(source);
            this.hubSources.add(HubScopedPropertySource.of(source, this.own));
            this.shared.add(source);
        });
        this.binder = binder(name, environment);
        this.properties = this.binder.bindOrCreate(HubScopedPropertySource.FLAT.toString(),
                Bindable.of(ProcessHubProperties.class), StrictValueBindHandler.ofHub(BindHandler.DEFAULT));
    }

    /** Return a binder for a hub's own and inherited properties, without any checks. */
    public static Binder binder(String name, Environment environment) {
        Iterable<ConfigurationPropertySource> sources = ConfigurationPropertySources.get(environment);
        List<ConfigurationPropertySource> all = new ArrayList<>();
        sources.forEach((source) -> all.add(HubScopedPropertySource.of(source, HubNames.HUBS.append(name))));
        all.add(new MapConfigurationPropertySource(Map.of("processhub.hub-id", name)));
        sources.forEach(all::add);
        return new Binder(all, new PropertySourcesPlaceholdersResolver(environment));
    }

    public String name() {
        return this.name;
    }

    public ProcessHubProperties properties() {
        return this.properties;
    }

    public Binder binder() {
        return this.binder;
    }

    /**
     * Create an object from the properties. A validation failure is rethrown with the
     * real name of the invalid property.
     */
    public <T extends @Nullable Object> T make(Supplier<T> maker) {
        try {
            return maker.get();
        }
        catch (InvalidConfigurationPropertyValueException ex) {
            throw new InvalidConfigurationPropertyValueException(realName(ex.getName()), ex.getValue(), ex.getReason(),
                    ex.getCause());
        }
    }

    /**
     * Convert a top-level property name to the name under which the user set the
     * property: either under this hub's prefix or at the top level. If the property is
     * not set, use the prefix under which the most closely related properties are set.
     */
    public String realName(String seen) {
        ConfigurationPropertyName flat = ConfigurationPropertyName.adapt(seen, '.');
        for (ConfigurationPropertyName at = flat; HubScopedPropertySource.FLAT.isAncestorOf(at); at = at.getParent()) {
            if (isIn(this.hubSources, at)) {
                return HubScopedPropertySource.toOwn(flat, this.own).toString();
            }
            if (isIn(this.shared, at)) {
                return seen;
            }
        }
        return HubScopedPropertySource.FLAT.isAncestorOf(flat)
                ? HubScopedPropertySource.toOwn(flat, this.own).toString() : seen;
    }

    private static boolean isIn(List<ConfigurationPropertySource> sources, ConfigurationPropertyName name) {
        return sources.stream()
            .anyMatch((source) -> source.getConfigurationProperty(name) != null
                    || source.containsDescendantOf(name) == ConfigurationPropertyState.PRESENT);
    }

}
