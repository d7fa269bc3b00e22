package io.processhub.internal.feature.source;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSource;
import io.processhub.ChildSpec;
import io.processhub.Json;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the changes derived from a poll result and from concurrent registry updates. */
@Tag("sources")
class DifferenceTest {

    private static final PollPermission FULL = () -> true;

    private final Map<ChildKey, ChildRecord> before = new HashMap<>();

    private final Map<ChildKey, ChildRecord> now = new HashMap<>();

    private final Map<ChildKey, ChildSpec> named = new LinkedHashMap<>();

    private static ChildSpec spec(String id) {
        return ChildSpec.of(id, "worker", Json.NULL).metadata(ChildSource.METADATA, "table");
    }

    private static ChildRecord row(ChildSpec spec, long startId, long revision) {
        return new ChildRecord(spec, 1, 1, List.of(), startId, 0, revision);
    }

    private void runs(ChildSpec spec) {
        this.before.put(spec.key(), row(spec, 1, 0));
        this.now.put(spec.key(), row(spec, 1, 0));
    }

    private Difference difference(PollPermission mandate) {
        return Difference.between("table", this.before,
                new SourceSnapshot(this.named, this.named.keySet(), new ArrayList<>()),
                (key) -> Optional.ofNullable(this.now.get(key)), mandate);
    }

    private void names(ChildSpec... specs) {
        for (ChildSpec spec : specs) {
            this.named.put(spec.key(), spec);
        }
    }

    @Test
    void newChildrenStartChangedOnesUpdateAndUnlistedOnesStop() {
        runs(spec("same"));
        runs(spec("changed"));
        runs(spec("gone"));
        ChildSpec changed = spec("changed").args(new Json("1"));
        names(spec("same"), changed, spec("new"));
        Difference difference = difference(FULL);
        assertThat(difference.missing()).containsExactly(spec("new"));
        assertThat(difference.changed()).containsExactly(changed);
        assertThat(difference.removed()).containsExactly(ChildKey.of("gone"));
    }

    @Test
    void childrenChangedDuringPollAreLeftAlone() {
        runs(spec("changed"));
        runs(spec("again"));
        this.now.put(ChildKey.of("changed"), row(spec("changed").tag("by hand"), 1, 7));
        this.now.put(ChildKey.of("again"), row(spec("again"), 2, 0));
        this.now.put(ChildKey.of("new"), row(spec("new"), 3, 0));
        names(spec("changed"));
        Difference difference = difference(FULL);
        assertThat(difference.changed()).isEmpty();
        assertThat(difference.removed()).isEmpty();
    }

    @Test
    void childrenOfOtherSourcesAreRejectedAndUnownedOnesAdopted() {
        ChildSpec free = ChildSpec.of("free", "worker", Json.NULL);
        this.now.put(free.key(), row(free, 1, 0));
        this.now.put(ChildKey.of("taken"), row(spec("taken").metadata(ChildSource.METADATA, "other"), 1, 0));
        names(spec("free"), spec("taken"));
        Difference difference = difference(FULL);
        assertThat(difference.changed()).containsExactly(spec("free"));
        assertThat(difference.rejected()).singleElement()
            .satisfies((error) -> assertThat(error.message()).contains("belongs to the source 'other'"));
    }

    @Test
    void aChildOfAnotherTypeIsStoppedFirst() {
        runs(spec("a"));
        names(ChildSpec.of("a", "other", Json.NULL).metadata(ChildSource.METADATA, "table"));
        assertThat(difference(FULL).retyped()).containsExactly(ChildKey.of("a"));
    }

}
