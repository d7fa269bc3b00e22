package io.processhub.support;

import java.util.List;
import java.util.stream.IntStream;

import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.ProcessHubTemplate;

/** Starts children, and fails unless all of them have started. */
public final class Children {

    private Children() {
    }

    public static void start(ProcessHubTemplate hub, ChildSpec... specs) {
        start(hub, List.of(specs));
    }

    public static void start(ProcessHubTemplate hub, List<ChildSpec> specs) {
        TestApplications.get(hub.startAll(specs)).orThrow();
    }

    /** Start children without arguments whose IDs are the prefix and a number from 0. */
    public static List<ChildSpec> start(ProcessHubTemplate hub, String prefix, Class<? extends ChildProcess<Void>> type,
            int count) {
        List<ChildSpec> specs = IntStream.range(0, count).mapToObj((i) -> ChildSpec.of(prefix + i, type)).toList();
        start(hub, specs);
        return specs;
    }

}
