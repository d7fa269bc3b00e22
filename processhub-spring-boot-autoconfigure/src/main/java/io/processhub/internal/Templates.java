package io.processhub.internal;

import java.lang.reflect.Constructor;

import io.processhub.ProcessHubTemplate;

/**
 * Creates {@link ProcessHubTemplate templates}. Their constructor is not public, because
 * it would expose {@link Hub}.
 */
public final class Templates {

    private Templates() {
    }

    public static ProcessHubTemplate of(Hub hub) {
        try {
            Constructor<ProcessHubTemplate> constructor = ProcessHubTemplate.class.getDeclaredConstructor(Hub.class);
            constructor.setAccessible(true);
            return constructor.newInstance(hub);
        }
        catch (ReflectiveOperationException ex) {
            throw new IllegalStateException("Failed to create a ProcessHubTemplate", ex);
        }
    }

}
