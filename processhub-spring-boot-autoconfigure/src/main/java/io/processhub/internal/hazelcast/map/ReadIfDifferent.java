package io.processhub.internal.hazelcast.map;

import java.util.Map;

import com.hazelcast.core.ReadOnly;
import com.hazelcast.map.EntryProcessor;
import io.processhub.ChildRecord;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.hazelcast.wire.WireObject;
import io.processhub.internal.hazelcast.wire.WireType;
import org.jspecify.annotations.Nullable;

/**
 * Reads a {@link RegistryBucket} only if the caller needs it. Returns {@code null} if the
 * bucket matches the digest of the caller's copy. A bucket that contains tombstones
 * (records of removed children) is always returned, so that the caller can check whether
 * they have expired.
 */
public final class ReadIfDifferent extends WireObject<ReadIfDifferent.Content>
        implements EntryProcessor<Integer, RegistryBucket, @Nullable RegistryBucket>, ReadOnly {

    record Content(long known) {
    }

    /**
     * Create a processor.
     * @param known the {@link RegistryView#digest(Iterable) digest} of the caller's
     * records
     */
    public ReadIfDifferent(long known) {
        super(WireType.READ_IF_DIFFERENT, new Content(known));
    }

    @Override
    public @Nullable RegistryBucket process(Map.Entry<Integer, RegistryBucket> entry) {
        RegistryBucket bucket = (entry.getValue() == null) ? new RegistryBucket() : entry.getValue();
        boolean same = RegistryView.digest(bucket.rows()) == content().known()
                && bucket.rows().stream().noneMatch(ChildRecord::isRemoved);
        return same ? null : bucket;
    }

    @Override
    public @Nullable EntryProcessor<Integer, RegistryBucket, @Nullable RegistryBucket> getBackupProcessor() {
        return null;
    }

}
