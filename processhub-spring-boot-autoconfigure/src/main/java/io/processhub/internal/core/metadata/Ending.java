package io.processhub.internal.core.metadata;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;

import io.processhub.ChildEnding;
import io.processhub.ChildRecord;
import io.processhub.ChildSource;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * The reason why a registry command ends a child. It is stored as one metadata entry of
 * the child's tombstone, so that the format of registry records stays the same.
 *
 * @param detail the error of a failed child, or who stopped a stopped child
 */
public record Ending(ChildEnding.Outcome outcome, String detail) {

    public static final Ending COMPLETED = new Ending(ChildEnding.Outcome.COMPLETED, "");

    /** A stop that the application requested. */
    public static final Ending BY_APPLICATION = stoppedBy("application");

    /** A stop that the hub decided on by itself. */
    public static final Ending BY_HUB = stoppedBy("hub");

    /** Precedes the name of a child source that has stopped a child. */
    public static final String SOURCE_PREFIX = "source ";

    /** The entry's value consists of three lines: outcome, member and detail. */
    public static final String METADATA = "processhub.ended";

    /** The source name of the configured children. */
    public static final String CONFIGURATION = "processhub.children";

    /** Marks a tombstone that never expires. */
    public static final String RETAINED = "processhub.retained";

    public Ending {
        // Replace NUL and unpaired surrogates, which metadata must not contain.
        String bounded = detail.substring(0, Math.min(detail.length(), Claim.MAX_ERROR_LENGTH)).replace('\0', '?');
        detail = new String(bounded.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    }

    public static Ending failed(String error) {
        return new Ending(ChildEnding.Outcome.FAILED, error);
    }

    /**
     * Return whether the hub or a child source decided on this stop. Their decisions
     * depend on which members they can see.
     */
    public boolean isAutomatic() {
        return equals(BY_HUB) || this.outcome == ChildEnding.Outcome.STOPPED && this.detail.startsWith(SOURCE_PREFIX);
    }

    public static Ending stoppedBy(String requester) {
        return new Ending(ChildEnding.Outcome.STOPPED, requester);
    }

    /**
     * Return the spec with this ending.
     * @param claim the claim under which the child ended, if any
     */
    public ChildSpec addTo(ChildSpec spec, @Nullable Claim claim) {
        boolean retained = this.outcome != ChildEnding.Outcome.STOPPED
                && CONFIGURATION.equals(spec.metadata().get(ChildSource.METADATA));
        ChildSpec marked = retained ? spec.metadata(RETAINED, "true") : spec;
        return marked.metadata(METADATA,
                this.outcome + "\n" + ((claim != null) ? claim.member().value() : "") + "\n" + this.detail);
    }

    /**
     * Return how a record's child ended. The result is empty if the child has not ended,
     * or if a version of ProcessHub that stores no endings wrote the tombstone.
     */
    public static Optional<ChildEnding> of(@Nullable ChildRecord row) {
        if (row == null || !row.isRemoved()) {
            return Optional.empty();
        }
        String[] lines = row.spec().metadata().getOrDefault(METADATA, "").split("\n", 3);
        return Arrays.stream(ChildEnding.Outcome.values())
            .filter((outcome) -> lines.length == 3 && outcome.name().equals(lines[0]))
            .findFirst()
            .map((outcome) -> new ChildEnding(row.key(), row.spec().type(), outcome,
                    (outcome == ChildEnding.Outcome.FAILED) ? lines[2] : null,
                    (outcome == ChildEnding.Outcome.STOPPED) ? lines[2] : null, Instant.ofEpochMilli(row.removedAt()),
                    lines[1].isEmpty() ? null : new MemberId(lines[1])));
    }

    /**
     * Return whether a spec belongs to a configured child that has ended by itself. Its
     * tombstone never expires, because the next member to join would run the child again.
     */
    public static boolean isRetained(ChildSpec spec) {
        return spec.metadata().containsKey(RETAINED);
    }

}
