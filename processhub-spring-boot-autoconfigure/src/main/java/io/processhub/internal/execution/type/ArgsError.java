package io.processhub.internal.execution.type;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

import io.processhub.internal.support.json.SealedTypeIntrospector;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.text.Suggestion;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.exc.InvalidFormatException;
import tools.jackson.databind.exc.InvalidNullException;
import tools.jackson.databind.exc.InvalidTypeIdException;
import tools.jackson.databind.exc.MismatchedInputException;
import tools.jackson.databind.exc.UnrecognizedPropertyException;

import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/**
 * Describes invalid arguments in one sentence that gives the property, its value, and
 * what was expected.
 */
public final class ArgsError {

    private static final int MAX_VALUE_LENGTH = 80;

    private ArgsError() {
    }

    /** Describe why an object cannot be serialized as JSON. */
    static String ofObject(Object args, JacksonException ex) {
        return args.getClass().getName() + " cannot be serialized as JSON: " + location(ex.getPath(), ": ")
                + rootMessage(ex);
    }

    /** Describe why a string is not valid JSON or does not match a type. */
    public static String of(String json, Type type, JacksonException ex) {
        try {
            return of(ValueJson.PLAIN.tree(json), ResolvableType.forType(type).resolve(Object.class), ex);
        }
        catch (JacksonException noJson) {
            return shortened(json) + " is not valid JSON: " + rootMessage(noJson);
        }
    }

    private static String of(JsonNode tree, Class<?> type, JacksonException ex) {
        String path = location(ex.getPath(), "");
        if (ex instanceof UnrecognizedPropertyException unknown) {
            return unknown(path, unknown.getPropertyName(),
                    unknown.getKnownPropertyIds().stream().map(String::valueOf).sorted().toList());
        }
        Throwable thrown = ownFailure(ex);
        JsonNode value = valueAt(tree, ex.getPath());
        String misspelt = (thrown != null && path.isEmpty() || value.isMissingNode()) ? misspelt(tree, type, ex) : null;
        if (misspelt != null) {
            return misspelt;
        }
        if (thrown != null) {
            String text = (thrown instanceof IllegalArgumentException) ? thrown.getMessage() : thrown.toString();
            return path.isEmpty() ? String.valueOf(text) : path + "." + text;
        }
        String what = (path.isEmpty() ? "" : path + ": ") + (value.isMissingNode() ? "missing" : shortened(value));
        if (ex instanceof InvalidTypeIdException kind) {
            List<String> kinds = SealedTypeIntrospector.names(kind.getBaseType().getRawClass());
            return what + (kinds.isEmpty() ? " cannot be read: " + ex.getOriginalMessage()
                    : " (expected: an object whose @type is one of " + kinds + ")");
        }
        if (ex instanceof MismatchedInputException mismatch) {
            return what + " (expected: " + expected(target(mismatch, type)) + ")";
        }
        return what + " cannot be read: " + ex.getOriginalMessage();
    }

    /**
     * Return the type that the invalid value should have had. For a missing value,
     * Jackson's Kotlin module reports the declaring class, so the property's type is
     * looked up in that class.
     */
    private static Class<?> target(MismatchedInputException mismatch, Class<?> type) {
        Class<?> target = mismatch.getTargetType();
        Field missing = (target != null && mismatch instanceof InvalidNullException none)
                ? ReflectionUtils.findField(target, none.getPropertyName().getSimpleName()) : null;
        return (missing != null) ? missing.getType() : (target != null) ? target : type;
    }

    /**
     * Describe the first unknown property of the invalid object, or return {@code null}
     * if there is none. Jackson calls a record's constructor before it checks for unknown
     * properties, so it reports a misspelled name only as a missing value.
     */
    private static @Nullable String misspelt(JsonNode tree, Class<?> type, JacksonException ex) {
        List<JacksonException.Reference> path = ex.getPath();
        if (path.size() > 1 && !(path.getLast().from() instanceof Class<?>)) {
            return null;
        }
        Class<?> owner = (path.size() > 1 && path.getLast().from() instanceof Class<?> nested) ? nested : type;
        JsonNode parent = path.isEmpty() ? tree : valueAt(tree, path.subList(0, path.size() - 1));
        String where = location(path.subList(0, Math.max(0, path.size() - 1)), ".");
        return properties(owner).isEmpty() ? null
                : parent.propertyNames()
                    .stream()
                    .filter((name) -> !properties(owner).contains(name))
                    .findFirst()
                    .map((name) -> unknown(where + name, name, properties(owner)))
                    .orElse(null);
    }

    private static String unknown(String path, String name, List<String> known) {
        return path + ": no such property (expected: one of " + known + Suggestion.didYouMean(name, known) + ")";
    }

    /** Return the constructor properties of a record or Kotlin class. */
    private static List<String> properties(Class<?> type) {
        if (KotlinDetector.isKotlinType(type)) {
            return Arrays.stream(type.getDeclaredFields())
                .filter((field) -> !Modifier.isStatic(field.getModifiers()))
                .map(Field::getName)
                .toList();
        }
        return type.isRecord() ? Arrays.stream(type.getRecordComponents()).map(RecordComponent::getName).toList()
                : List.of();
    }

    /** Return the exception thrown by the type's own constructor, if any. */
    private static @Nullable Throwable ownFailure(JacksonException ex) {
        if (ex instanceof InvalidFormatException) {
            return null;
        }
        Throwable cause = ex.getCause();
        while (cause instanceof JacksonException) {
            cause = cause.getCause();
        }
        return cause;
    }

    private static String location(List<JacksonException.Reference> steps, String end) {
        StringBuilder path = new StringBuilder();
        for (JacksonException.Reference step : steps) {
            if (step.getPropertyName() == null) {
                path.append('[').append(step.getIndex()).append(']');
            }
            else {
                path.append(path.isEmpty() ? "" : ".").append(step.getPropertyName());
            }
        }
        return path.isEmpty() ? "" : path + end;
    }

    private static JsonNode valueAt(JsonNode tree, List<JacksonException.Reference> steps) {
        JsonNode node = tree;
        for (JacksonException.Reference step : steps) {
            node = (step.getPropertyName() != null) ? node.path(step.getPropertyName()) : node.path(step.getIndex());
        }
        return node;
    }

    private static String rootMessage(JacksonException ex) {
        Throwable own = ownFailure(ex);
        return (own != null) ? own.toString() : ex.getOriginalMessage();
    }

    public static String shortened(Object value) {
        String text = value.toString();
        return (text.length() <= MAX_VALUE_LENGTH) ? text : text.substring(0, MAX_VALUE_LENGTH) + "…";
    }

    /** Describe a type in terms that suit the author of a JSON or YAML document. */
    static String expected(Class<?> type) {
        if (type.isEnum()) {
            return "one of " + Arrays.toString(type.getEnumConstants());
        }
        if (type == Duration.class) {
            return "a duration such as 250ms or PT0.25S";
        }
        if (type.isRecord()) {
            return "an object with " + String.join(", ", properties(type));
        }
        return Collection.class.isAssignableFrom(type) ? "a list" : type.getSimpleName();
    }

}
