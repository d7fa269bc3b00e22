package io.processhub.internal.core.quorum;

import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

import io.processhub.internal.core.protocol.Term;
import io.processhub.internal.core.protocol.VoterSet;
import org.jspecify.annotations.Nullable;

/**
 * A change of the voter set that is in progress. As in Paxos, the proposer first collects
 * promises and then acceptances.
 */
final class Proposal {

    final Term ballot;

    final Instant since;

    final Map<String, Boolean> promises = new LinkedHashMap<>();

    /**
     * The promises that count toward a majority, by address. These come from voters that
     * have not forgotten earlier promises in a restart.
     */
    final Map<String, Boolean> binding = new HashMap<>();

    final Map<String, Boolean> acceptances = new HashMap<>();

    /** Nodes that have been sent a prepare request with the latest voter set. */
    final Set<String> preparedNodes = new HashSet<>();

    @Nullable VoterSet latest;

    @Nullable VoterSet proposed;

    @Nullable VoterSet before;

    Proposal(Term ballot, Instant since) {
        this.ballot = ballot;
        this.since = since;
    }

}
