package io.processhub.internal.core.local;

import java.time.Instant;

import io.processhub.Claim;
import org.jspecify.annotations.Nullable;

/**
 * The replica on the first owner of a child that is active on this member.
 *
 * @param standby its claim, or {@code null} if that member has no healthy standby
 * @param since when the claim was first seen unchanged
 */
public record Candidate(@Nullable Claim standby, Instant since) {

}
