package io.processhub.durability;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Json;
import io.processhub.Placement;
import io.processhub.RestartPolicy;
import io.processhub.runtime.RegistryStore;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * Converts registry records to JSON and back, for an application's own
 * {@link RegistryStore}. Later versions of ProcessHub can read the text. Claims are
 * omitted, because they are never recovered.
 */
public final class ChildRecordCodec {

    private static final JsonMapper JSON = new JsonMapper();

    private ChildRecordCodec() {
    }

    /** The stored format. Components may be added, but never renamed or removed. */
    private record Content(String key, String type, @Nullable String args, Set<String> tags,
            Map<String, String> metadata, @Nullable RestartPolicy restart, Duration shutdown, Placement placement,
            long epoch, long version, long startId, long removedAt, long revision) {
    }

    /**
     * Convert a record to JSON.
     * @param record a record that the hub has passed to the store
     * @return the text to store
     */
    public static String encode(ChildRecord record) {
        ChildSpec spec = record.spec();
        return JSON.writeValueAsString(
                new Content(spec.key().value(), spec.type(), (spec.args() != null) ? ((Json) spec.args()).text() : null,
                        spec.tags(), spec.metadata(), spec.restart(), spec.shutdown(), spec.placement(), record.epoch(),
                        record.version(), record.startId(), record.removedAt(), record.revision()));
    }

    /**
     * Read a record from JSON.
     * @param text the result of {@link #encode}
     * @return the record, without claims
     * @throws RuntimeException if the text is not an encoded record
     */
    public static ChildRecord decode(String text) {
        Content content = JSON.readValue(text, Content.class);
        ChildSpec spec = new ChildSpec(ChildKey.of(content.key), content.type,
                (content.args != null) ? new Json(content.args) : null, content.tags, content.metadata, content.restart,
                content.shutdown, content.placement);
        return new ChildRecord(spec, content.epoch, content.version, List.of(), content.startId, content.removedAt,
                content.revision);
    }

}
