package io.processhub.internal.quorum;

import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

import io.processhub.internal.protocol.Term;
import io.processhub.internal.protocol.VoterSet;
import org.jspecify.annotations.Nullable;

/**
 * A change of the electorate on its way: first promises are collected, then acceptances.
 */
final class Proposal {

    final Term ballot;

    final Instant since;

    final Map<String, Boolean> promises = new LinkedHashMap<>();

    /** Promises of voters that remember what they promised before. */
    final Map<String, Boolean> binding = new HashMap<>();

    final Map<String, Boolean> acceptances = new HashMap<>();

    /** Nodes that were asked for a promise knowing the latest electorate. */
    final Set<String> asked = new HashSet<>();

    @Nullable VoterSet latest;

    @Nullable VoterSet proposed;

    @Nullable VoterSet before;

    Proposal(Term ballot, Instant since) {
        this.ballot = ballot;
        this.since = since;
    }

}
