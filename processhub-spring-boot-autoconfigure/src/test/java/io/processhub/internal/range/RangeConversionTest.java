package io.processhub.internal.range;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.MemberId;
import io.processhub.internal.protocol.EntityRanges;
import io.processhub.internal.registry.RegistryView;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

class RangeConversionTest {

    @Test
    void aPendingStopIsNotRepeated() {
        RegistryView view = new RegistryView();
        Queue<ChildKey> stopped = new ConcurrentLinkedQueue<>();
        RangeConversion conversion = new RangeConversion(
                new RangeRules(new MemberId("self"), view, List::of, () -> false), null, () -> true, (keys) -> {
                    stopped.addAll(keys);
                    return new CompletableFuture<>();
                }, (_) -> {
                });
        List<ChildKey> ranges = EntityRanges.allOf("note").subList(0, 2);
        for (ChildKey range : ranges) {
            view.apply(new ChildRecord(EntityRanges.spec("note", range), 1, 1, List.of(), 1, 0));
            await().until(() -> conversion.convert() && stopped.contains(range));
        }
        assertThat(stopped).containsExactlyElementsOf(ranges);
    }

}
