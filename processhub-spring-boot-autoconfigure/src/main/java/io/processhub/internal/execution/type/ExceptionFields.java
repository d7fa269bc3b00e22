package io.processhub.internal.execution.type;

import java.lang.reflect.Field;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.processhub.internal.support.json.ValueJson;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatusCode;
import org.springframework.security.authorization.AuthorizationDecision;
import org.springframework.security.authorization.AuthorizationResult;

/**
 * Converts the fields of a business exception to and from JSON, including those of
 * framework exceptions, which an application cannot annotate. Types of optional
 * dependencies are recognized by name and loaded only by the nested classes.
 */
final class ExceptionFields {

    private static final String STATUS = "org.springframework.http.HttpStatusCode";

    private static final String HEADERS = "org.springframework.http.HttpHeaders";

    private static final String AUTHORIZATION = "org.springframework.security.authorization.AuthorizationResult";

    private ExceptionFields() {
    }

    /**
     * Return a field's value as JSON. A framework's field that cannot be copied is
     * written as empty.
     * @throws JacksonException if any other field cannot be copied
     */
    static String write(Field field, @Nullable Object value, ValueJson json) {
        if (Violations.areHeldBy(field)) {
            return "[]";
        }
        try {
            String text = (value == null) ? "null" : switch (field.getType().getName()) {
                case STATUS, HEADERS -> Web.write(value);
                case AUTHORIZATION -> Security.write(value);
                default -> json.write(value, field.getGenericType());
            };
            read(field, text, json);
            return text;
        }
        catch (JacksonException ex) {
            String owner = field.getDeclaringClass().getName();
            if (!owner.startsWith("org.springframework.") && !owner.startsWith("jakarta.")) {
                throw ex;
            }
            return (Collection.class.isAssignableFrom(field.getType()) || field.getType().isArray()) ? "[]" : "null";
        }
    }

    static @Nullable Object read(Field field, String text, ValueJson json) {
        return switch (text.equals("null") ? "" : field.getType().getName()) {
            case STATUS -> Web.status(text);
            case HEADERS -> Web.headers(text);
            case AUTHORIZATION -> Security.read(text);
            default -> json.read(text, field.getGenericType());
        };
    }

    private static final class Web {

        static String write(Object value) {
            if (value instanceof HttpStatusCode status) {
                return String.valueOf(status.value());
            }
            Map<String, List<String>> headers = new LinkedHashMap<>();
            ((HttpHeaders) value).forEach(headers::put);
            return ValueJson.PLAIN.write(headers, Map.class);
        }

        static Object status(String text) {
            // A stored reply of an earlier version may have a string: "404 NOT_FOUND".
            return HttpStatusCode.valueOf(Integer.parseInt(text.replaceAll("\\D", "")));
        }

        static Object headers(String text) {
            HttpHeaders headers = new HttpHeaders();
            ValueJson.PLAIN.tree(text)
                .forEachEntry((name, values) -> values.forEach((value) -> headers.add(name, value.asString())));
            return headers;
        }

    }

    private static final class Security {

        static String write(Object value) {
            return String.valueOf(((AuthorizationResult) value).isGranted());
        }

        static Object read(String text) {
            return new AuthorizationDecision(Boolean.parseBoolean(text));
        }

    }

}
