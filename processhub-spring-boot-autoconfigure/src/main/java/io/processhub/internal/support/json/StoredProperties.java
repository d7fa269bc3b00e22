package io.processhub.internal.support.json;

import java.util.List;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.AbstractDeserializer;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;

import org.springframework.util.ReflectionUtils;

/**
 * Makes stored JSON consist of exactly the data of a class. Computed values are not
 * written, and {@code ignoreUnknown} does not hide a stored field from the
 * {@link LossCheck}.
 */
final class StoredProperties extends ValueSerializerModifier {

    private final JsonMapper reader;

    private StoredProperties(JsonMapper reader) {
        this.reader = reader;
    }

    /** Configure a mapper, given another that shows which properties can be read. */
    static JsonMapper.Builder configure(JsonMapper.Builder builder, JsonMapper reader) {
        return builder.annotationIntrospector(new Annotations())
            .addModule(new SimpleModule(StoredProperties.class.getName())
                .setSerializerModifier(new StoredProperties(reader)));
    }

    @Override
    public List<BeanPropertyWriter> changeProperties(SerializationConfig config, BeanDescription.Supplier bean,
            List<BeanPropertyWriter> properties) {
        for (BeanPropertyDefinition property : bean.get().findProperties()) {
            if (!property.couldDeserialize() && !property.isExplicitlyIncluded()
                    && ReflectionUtils.findField(bean.getBeanClass(), property.getInternalName()) == null
                    && !mayBeRead(bean.get(), property)) {
                properties.removeIf((writer) -> writer.getName().equals(property.getName()));
            }
        }
        return properties;
    }

    /**
     * A getter without a field may still supply a builder, a type ID or a custom
     * deserializer.
     */
    private boolean mayBeRead(BeanDescription bean, BeanPropertyDefinition property) {
        JsonTypeInfo typeId = bean.getClassAnnotations().get(JsonTypeInfo.class);
        if (typeId != null
                && (typeId.property().equals(property.getName()) || typeId.use() == JsonTypeInfo.Id.DEDUCTION)
                || bean.getClassAnnotations().has(JsonFormat.class)) {
            return true;
        }
        try {
            return !(deserializer(bean.getBeanClass()) instanceof BeanDeserializerBase own)
                    || own.findProperty(property.getFullName()) != null
                    || own.getValueInstantiator().canCreateUsingDelegate()
                    || DeclaredTypes.supertypes(bean.getBeanClass())
                        .filter((type) -> !ValueLayout.isOfJdk(type))
                        .map(this::deserializer)
                        .anyMatch((base) -> !(base instanceof BeanDeserializerBase
                                || base instanceof AbstractDeserializer));
        }
        catch (JacksonException ex) {
            return true;
        }
    }

    private ValueDeserializer<?> deserializer(Class<?> type) {
        return this.reader._deserializationContext()
            .findNonContextualValueDeserializer(this.reader.constructType(type));
    }

    private static final class Annotations extends JacksonAnnotationIntrospector {

        @Override
        public JsonIgnoreProperties.Value findPropertyIgnoralByName(MapperConfig<?> config, Annotated element) {
            return super.findPropertyIgnoralByName(config, element).withoutIgnoreUnknown();
        }

    }

}
