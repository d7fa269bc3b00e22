package io.processhub.internal.spring.autoconfigure.properties;

import java.util.Arrays;
import java.util.List;

import io.processhub.internal.support.text.Suggestion;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.BeanInstantiationException;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.core.ResolvableType;

/**
 * Binds the arguments of a child in the same way as Spring Boot binds configuration
 * properties. An unknown property is an error.
 */
final class ArgsBinder {

    private final Binder binder;

    ArgsBinder(Binder binder) {
        this.binder = binder;
    }

    /**
     * Bind the arguments of one child.
     * @param name the property prefix of the arguments
     * @param type the target type; a record is created from its defaults even if no
     * property is set
     * @return the arguments, or {@code null} if no property is set and the type is not a
     * record
     * @throws RuntimeException an exception that Spring Boot reports with the property,
     * value, file and line
     */
    @Nullable Object bind(String name, ResolvableType type) {
        Class<?> raw = type.resolve(Object.class);
        Bindable<Object> target = Bindable.of((raw == Void.class) ? ResolvableType.forClass(Object.class) : type);
        BindHandler strict = new NoUnboundElementsBindHandler(StrictValueBindHandler.ofArgs(BindHandler.DEFAULT));
        try {
            return raw.isRecord() ? this.binder.bindOrCreate(name, target, strict)
                    : this.binder.bind(name, target, strict).orElse(null);
        }
        catch (BindException ex) {
            throw translate(ex, name, type);
        }
    }

    /**
     * Translate the failures that need an explanation specific to child arguments. Spring
     * Boot reports all other failures well enough.
     */
    private static RuntimeException translate(BindException failure, String name, ResolvableType type) {
        if (failure.getCause() instanceof InvalidConfigurationPropertyValueException misread) {
            return misread;
        }
        if (failure.getCause() instanceof UnboundConfigurationPropertiesException unbound) {
            return unknown(unbound.getUnboundProperties().iterator().next(), ConfigurationPropertyName.of(name), type);
        }
        Throwable cause = failure;
        while (cause != null && !(cause instanceof BeanInstantiationException)) {
            cause = cause.getCause();
        }
        return (cause != null && cause.getCause() instanceof IllegalArgumentException refusal)
                ? PropertyValidation.invalid(failure.getName().toString(), refusal) : failure;
    }

    /**
     * Report the first unknown element of the property name, descending into nested
     * argument types.
     */
    private static RuntimeException unknown(ConfigurationProperty property, ConfigurationPropertyName args,
            ResolvableType type) {
        ConfigurationPropertyName path = property.getName();
        ResolvableType owner = type;
        int at = args.getNumberOfElements();
        ResolvableType part = part(owner, path.getElement(at, Form.UNIFORM));
        while (part != ResolvableType.NONE && at < path.getNumberOfElements() - 1) {
            owner = part;
            at++;
            part = part(owner, path.getElement(at, Form.UNIFORM));
        }
        return unknown(property, path.getElement(at, Form.UNIFORM), owner.toClass());
    }

    private static ResolvableType part(ResolvableType owner, String name) {
        if (!owner.toClass().isRecord()) {
            return owner.hasGenerics() ? owner.getGeneric(owner.getGenerics().length - 1) : ResolvableType.NONE;
        }
        return Arrays.stream(owner.toClass().getRecordComponents())
            .filter((component) -> component.getName().equalsIgnoreCase(name))
            .findFirst()
            .map((component) -> ResolvableType.forType(component.getGenericType(), owner))
            .orElse(ResolvableType.NONE);
    }

    private static RuntimeException unknown(ConfigurationProperty property, String name, Class<?> type) {
        if (!type.isRecord()) {
            return PropertyValidation.invalid(property.getName().toString(), property.getValue(),
                    (type == Void.class) ? "The child type takes no arguments."
                            : type.isInterface()
                                    ? type.getSimpleName() + " is an interface, which Spring Boot cannot bind."
                                            + " Use a record for the arguments, or start the child from code."
                                    : type.getSimpleName() + " has no such property.");
        }
        List<String> known = HubPropertyNameValidator.names(type);
        return PropertyValidation.invalid(property.getName().toString(), property.getValue(),
                type.getSimpleName() + " has no property '" + name + "' (expected: one of " + known + ")"
                        + Suggestion.didYouMean(name, known));
    }

}
