package io.processhub.internal.core.start;

import java.util.List;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Json;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.key.EntityRanges;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("supervision")
class HealthyChildrenTest {

    private static ChildRecord record(ChildSpec spec) {
        return new ChildRecord(spec, 1, 1, List.of(), 1, 0);
    }

    @Test
    void onlyRangeOfItsTypeDoesNotStandOut() {
        HealthyChildren healthy = new HealthyChildren();
        healthy.add(record(ChildSpec.of("feed", "feed", Json.NULL)));
        ChildKey entity = EntityKeys.of("wallet", "ann");
        assertThat(healthy.differFrom(record(EntityKeys.spec(entity)), 0)).isTrue();
        assertThat(healthy.differFrom(record(EntityRanges.spec(entity)), 0)).isFalse();
    }

}
