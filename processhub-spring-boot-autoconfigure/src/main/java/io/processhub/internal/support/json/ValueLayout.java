package io.processhub.internal.support.json;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.TypeVariable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIgnoreType;
import com.fasterxml.jackson.annotation.JsonIncludeProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.introspect.AnnotatedConstructor;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.ser.bean.BeanSerializerBase;
import tools.jackson.databind.ser.impl.UnknownSerializer;
import tools.jackson.databind.ser.jdk.StaticListSerializerBase;
import tools.jackson.databind.ser.std.StdContainerSerializer;

import org.springframework.core.KotlinDetector;

/**
 * Describes which parts of a class a JSON round trip is expected to preserve.
 *
 * @param custom whether a custom serializer defines the JSON, so that the fields are an
 * implementation detail
 * @param exact whether its untyped values must keep their classes even in a call, because
 * the application has not declared them as {@code Object}
 * @param parts the fields that the application has not excluded
 * @param written the names of the JSON properties, including computed ones
 */
record ValueLayout(boolean custom, boolean exact, List<Part> parts, Set<String> written) {

    /**
     * A field that holds data.
     *
     * @param accessor the member from which Jackson reads the value, if any
     * @param ignored the properties of the field's value that the field excludes
     */
    record Part(Field field, String name, @Nullable AnnotatedMember accessor, Set<String> ignored) {

        /**
         * Return whether the field holds the content of a Kotlin value class without a
         * type. The getter of such a field has a hash in its name.
         */
        boolean isUntypedValueClass() {
            return this.field.getType() == Object.class && this.accessor != null
                    && this.accessor.getName().contains("-");
        }

    }

    static boolean isOfJdk(Class<?> type) {
        return type.getClassLoader() == null || type.getClassLoader() == ClassLoader.getPlatformClassLoader();
    }

    static ValueLayout of(Class<?> type, SerializationContext context) {
        ValueSerializer<?> serializer = GenericSubtypes.unwrap(context.findValueSerializer(type));
        boolean container = serializer instanceof StdContainerSerializer
                || serializer instanceof StaticListSerializerBase;
        Field content = KotlinDetector.isInlineClass(type) ? KotlinTypes.content(type) : null;
        if (content != null && content.getGenericType() instanceof TypeVariable
                && KotlinTypes.isWrittenAsContent(serializer) && content.trySetAccessible()) {
            return new ValueLayout(true, true, List.of(new Part(content, content.getName(), null, Set.of())), Set.of());
        }
        if (type.isHidden()
                || !(container || serializer instanceof BeanSerializerBase || serializer instanceof UnknownSerializer
                        || serializer instanceof LossySerializationGuard.RejectingSerializer)) {
            return new ValueLayout(true, false, List.of(), Set.of());
        }
        Set<String> written = new HashSet<>();
        serializer.properties().forEachRemaining((property) -> written.add(property.getName()));
        BeanDescription bean = context.introspectBeanDescription(context.constructType(type));
        Map<String, BeanPropertyDefinition> properties = new HashMap<>();
        bean.findProperties().forEach((property) -> properties.put(property.getInternalName(), property));
        Set<String> ignored = ignored(bean.getClassAnnotations().get(JsonIgnoreProperties.class));
        List<Part> parts = new ArrayList<>();
        for (AnnotatedField field : bean.getClassInfo().fields()) {
            BeanPropertyDefinition property = properties.get(field.getName());
            AnnotatedMember accessor = (property != null) ? property.getAccessor() : null;
            String name = (property != null) ? property.getName() : field.getName();
            boolean suppressed = ignored.contains(name)
                    || (container ? accessor == null : accessor != null && !written.contains(name));
            if (!suppressed && holdsData(field.getAnnotated(), accessor != null) && !isExcluded(field, bean)
                    && field.getAnnotated().trySetAccessible()) {
                if (accessor != null) {
                    accessor.fixAccess(true);
                }
                parts.add(new Part(field.getAnnotated(), name, accessor,
                        ignored(((accessor != null) ? accessor : field).getAnnotation(JsonIgnoreProperties.class))));
            }
        }
        return new ValueLayout(false, GenericSubtypes.hasOwnParameter(type), parts, written);
    }

    private static Set<String> ignored(@Nullable JsonIgnoreProperties annotation) {
        return (annotation != null) ? Set.copyOf(List.of(annotation.value())) : Set.of();
    }

    private static boolean holdsData(Field field, boolean written) {
        boolean cache = field.getType().getName().equals("kotlin.Lazy")
                || (!written && field.getName().matches("(?i)hash|.*hashCode.*|cachedHash"));
        return !cache && !Modifier.isTransient(field.getModifiers()) && !isOfJdk(field.getDeclaringClass())
                && !field.getType().isAnnotationPresent(JsonIgnoreType.class);
    }

    private static boolean isExcluded(AnnotatedField field, BeanDescription bean) {
        Pattern accessors = Pattern.compile("(?i)(get|is|set)?" + Pattern.quote(field.getName()));
        for (AnnotatedMember method : bean.getClassInfo().memberMethods()) {
            if (accessors.matcher(method.getName()).matches() && isExcluded(method)) {
                return true;
            }
        }
        // Kotlin puts the annotations of a property on its constructor parameter.
        for (AnnotatedConstructor constructor : bean.getConstructors()) {
            for (int i = 0; i < constructor.getParameterCount(); i++) {
                if (constructor.getAnnotated().getParameters()[i].getName().equals(field.getName())
                        && isExcluded(constructor.getParameter(i))) {
                    return true;
                }
            }
        }
        return isExcluded(field);
    }

    /**
     * Return whether an annotation omits the value or chooses how much of it to write.
     */
    private static boolean isExcluded(AnnotatedMember member) {
        JsonIgnore ignore = member.getAnnotation(JsonIgnore.class);
        JsonProperty property = member.getAnnotation(JsonProperty.class);
        return (ignore != null && ignore.value())
                || (property != null && property.access() == JsonProperty.Access.WRITE_ONLY)
                || member.hasAnnotation(JsonSerialize.class) || member.hasAnnotation(JsonFormat.class)
                || member.hasAnnotation(JsonBackReference.class) || member.hasAnnotation(JsonIncludeProperties.class);
    }

}
