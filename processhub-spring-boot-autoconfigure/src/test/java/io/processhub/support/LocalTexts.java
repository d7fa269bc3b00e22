package io.processhub.support;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

import io.processhub.internal.cluster.transport.SharedTexts;

/** Creates {@link SharedTexts} that only this JVM sees. */
public final class LocalTexts {

    private LocalTexts() {
    }

    public static SharedTexts create() {
        ConcurrentMap<String, String> texts = new ConcurrentHashMap<>();
        return SharedTexts.of(() -> texts);
    }

}
