package io.processhub.internal.hazelcast;

import java.util.Arrays;
import java.util.stream.Stream;

import io.processhub.internal.hazelcast.wire.WireType;

/**
 * What stands in each thing that Hazelcast carries: a record of its own named Content.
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
