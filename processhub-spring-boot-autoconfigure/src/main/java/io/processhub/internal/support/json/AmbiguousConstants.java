package io.processhub.internal.support.json;

import java.util.Arrays;

import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;

/**
 * Serializes the constants of an enum by name if several of them have the same {@code
 * toString()} value. By default, Jackson writes that value, so it could not tell those
 * constants apart.
 */
final class AmbiguousConstants extends NopAnnotationIntrospector {

    @Override
    public String[] findEnumValues(MapperConfig<?> config, AnnotatedClass type, Enum<?>[] constants, String[] names) {
        if (Arrays.stream(constants).map(String::valueOf).distinct().count() < constants.length) {
            for (int i = 0; i < constants.length; i++) {
                if (names[i] == null) {
                    names[i] = constants[i].name();
                }
            }
        }
        return names;
    }

}
