package io.processhub.internal.hazelcast;

import java.util.Arrays;
import java.util.stream.Stream;

import io.processhub.internal.hazelcast.wire.WireType;

/**
 * Finds the payload types of all wire objects. Each wire object declares its payload as a
 * nested record named {@code Content}.
 */
public final class WireContents {

    private WireContents() {
    }

    public static Stream<Class<?>> all() {
        return Arrays.stream(WireType.values())
            .map((type) -> new WireFactory().create(type.id()).getClass())
            .flatMap((type) -> Arrays.stream(type.getDeclaredClasses()))
            .filter((type) -> type.getSimpleName().equals("Content"));
    }

}
