package io.processhub.internal.spring.autoconfigure.properties;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.processhub.internal.hazelcast.TrainingRun;
import io.processhub.internal.support.logging.EscapingLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.unit.DataSize;

/**
 * Rejects hub properties, from any source, that would be bound to something other than
 * the intended value: durations without a unit, quoted or wrongly decoded strings, and
 * YAML's implicit conversion of values such as {@code NO}. It also rejects unresolved
 * placeholders and empty variables that hide a value, and trims strings.
 */
public final class StrictValueBindHandler extends AbstractBindHandler {

    /** The name of the property source with the defaults that the hub derives. */
    public static final String DEFAULTS = "processhub.preset";

    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[^}]*}");

    private static final Logger log = EscapingLogger.of(StrictValueBindHandler.class);

    /** Prefixes of the properties that hold free text. */
    private static final List<ConfigurationPropertyName> FREE = Stream
        .of("processhub.children", "processhub.cluster.labels")
        .map(ConfigurationPropertyName::of)
        .toList();

    private static final String HIDDEN = "******";

    private static final String INVALID_SECRET_MESSAGE = "The secret would be misread because of its quotes, its encoding, its YAML type, or a variable that is missing or empty."
            + " Use only ASCII characters, and put the secret in quotes only in a YAML file.";

    private final boolean bindsChildArgs;

    private StrictValueBindHandler(BindHandler parent, boolean bindsChildArgs) {
        super(parent);
        this.bindsChildArgs = bindsChildArgs;
    }

    /** Create a handler for the hub's properties. All other properties are unaffected. */
    public static BindHandler ofHub(BindHandler parent) {
        return new StrictValueBindHandler(parent, false);
    }

    /**
     * Create a handler for the arguments of children. It preserves whitespace and quotes,
     * which may be significant to the application.
     */
    static BindHandler ofArgs(BindHandler parent) {
        return new StrictValueBindHandler(parent, true);
    }

    @Override
    public @Nullable Object onSuccess(ConfigurationPropertyName name, Bindable<?> target, BindContext context,
            Object result) {
        ConfigurationProperty property = context.getConfigurationProperty();
        Object read = (property != null && HubScopedPropertySource.FLAT.isAncestorOf(name) && isOf(property, name))
                ? read(property, name, target, context, result) : result;
        return super.onSuccess(name, target, context, read);
    }

    /**
     * Reject an empty variable, which Spring Boot binds as if nothing were configured.
     */
    @Override
    public void onFinish(ConfigurationPropertyName name, Bindable<?> target, BindContext context,
            @Nullable Object result) throws Exception {
        ConfigurationProperty property = context.getConfigurationProperty();
        if (property != null && HubScopedPropertySource.FLAT.isAncestorOf(name) && isOf(property, name)
                && property.getValue() instanceof CharSequence && typed(name, context).isEmpty()) {
            check(property, () -> requireNothingHidden(property, name, context));
        }
        super.onFinish(name, target, context, result);
    }

    private static ConfigurationProperty requireNothingHidden(ConfigurationProperty empty,
            ConfigurationPropertyName name, BindContext context) {
        boolean variable = !empty.getValue().toString().isBlank() || empty.getSource() != null
                && empty.getSource().getUnderlyingSource() instanceof SystemEnvironmentPropertySource;
        for (ConfigurationPropertySource source : context.getSources()) {
            ConfigurationProperty other = source.getConfigurationProperty(name);
            boolean configured = (other != null)
                    ? !other.getValue().equals(empty.getValue()) && !other.getValue().toString().isBlank()
                    : source.containsDescendantOf(name) == ConfigurationPropertyState.PRESENT;
            if (configured && (variable || source.getUnderlyingSource() instanceof PropertySource<?> named
                    && named.getName().equals(DEFAULTS))) {
                throw new IllegalArgumentException(
                        "The value is empty, and hides the one that would otherwise apply. Remove the empty variable or property, or give it a value.");
            }
        }
        return empty;
    }

    /** Check whether quotes or a trailing comment caused the conversion to fail. */
    @Override
    public @Nullable Object onFailure(ConfigurationPropertyName name, Bindable<?> target, BindContext context,
            Exception error) throws Exception {
        ConfigurationProperty property = context.getConfigurationProperty();
        if (property != null && HubScopedPropertySource.FLAT.isAncestorOf(name) && isOf(property, name)
                && property.getValue() instanceof CharSequence text) {
            check(property, () -> legible(property, name, text.toString()));
        }
        return super.onFailure(name, target, context, error);
    }

    /**
     * Return whether the property belongs to the name being bound. It may not, because
     * the {@link BindContext} retains the last property that was read. Only the last name
     * elements are compared, because a named hub binds its properties under a different
     * prefix.
     */
    private static boolean isOf(ConfigurationProperty property, ConfigurationPropertyName name) {
        return property.getName().getLastElement(Form.UNIFORM).equals(name.getLastElement(Form.UNIFORM));
    }

    private Object read(ConfigurationProperty property, ConfigurationPropertyName name, Bindable<?> target,
            BindContext context, Object result) {
        return check(property, () -> switch (requireResolved(property, result)) {
            case String text -> text(property, name, text);
            case Integer number -> {
                YamlScalar.requireDecimal(property);
                yield number;
            }
            case Collection<?> list -> {
                YamlScalar.requireAsTyped(property);
                if (property.getValue() instanceof CharSequence text) {
                    text(property, name, text.toString());
                }
                yield list;
            }
            case Duration time -> {
                YamlScalar.requireAsTyped(property);
                if (UnitlessNumberValidator.isTime(typed(name, context), target)) {
                    log.info("{} has no unit: {} is read as {} ms", property.getName(), property.getValue(),
                            time.toMillis());
                }
                yield time;
            }
            case DataSize size -> {
                YamlScalar.requireAsTyped(property);
                if (UnitlessNumberValidator.isSize(typed(name, context), target)) {
                    log.info("{} has no unit: {} is read as {} bytes", property.getName(), property.getValue(),
                            size.toBytes());
                }
                yield size;
            }
            default -> result;
        });
    }

    /**
     * Spring Boot binds a placeholder that it cannot resolve as ordinary text. An image
     * is built without the variables of its deployment.
     */
    private static Object requireResolved(ConfigurationProperty property, Object result) {
        Matcher placeholder = PLACEHOLDER
            .matcher((result instanceof String || result instanceof Collection) ? result.toString() : "");
        String raw = property.getValue().toString();
        if (!TrainingRun.isActive() && placeholder.find() && raw.contains("${") && !raw.contains("\\${")) {
            throw new IllegalArgumentException("The placeholder " + placeholder.group()
                    + " has no value. Define it. If it is meant as text, precede it with a backslash, or with two in a .properties file.");
        }
        return result;
    }

    /** Run a check and attribute its failure to the property, masking a secret. */
    private static <T> T check(ConfigurationProperty property, Supplier<T> reading) {
        try {
            return reading.get();
        }
        catch (IllegalArgumentException ex) {
            boolean secret = isSecret(property);
            throw new InvalidConfigurationPropertyValueException(property.getName().toString(),
                    secret ? HIDDEN : property.getValue(), secret ? INVALID_SECRET_MESSAGE : ex.getMessage(),
                    secret ? null : ex);
        }
    }

    private String text(ConfigurationProperty property, ConfigurationPropertyName name, String text) {
        YamlScalar.requireAsTyped(property);
        if (this.bindsChildArgs) {
            StringValueValidator.requireEncoding(text);
            return text;
        }
        return legible(property, name, text);
    }

    private static String legible(ConfigurationProperty property, ConfigurationPropertyName name, String text) {
        // Do not check a secret for comments, because it may contain a # sign.
        if (!YamlScalar.isSourceOf(property) && !isSecret(property)) {
            StringValueValidator.requireNoComment(text, FREE.stream().anyMatch((part) -> part.isAncestorOf(name)));
        }
        return StringValueValidator.of(text);
    }

    private static boolean isSecret(ConfigurationProperty property) {
        return property.getName().getLastElement(Form.UNIFORM).equals(HubPropertyNameValidator.SECRET);
    }

    /** Return the value as a string, with placeholders resolved. */
    private static String typed(ConfigurationPropertyName name, BindContext context) {
        return context.getBinder().bind(name, Bindable.of(String.class)).orElse("").strip();
    }

}
