package io.processhub.internal.quorum;

import java.time.Duration;
import java.time.Instant;

import io.processhub.internal.protocol.Term;

/** What a voter is known to know. */
final class Peer {

    long version = -1;

    Term term = Term.NONE;

    Term confirmedIn = Term.NONE;

    /** Latest electorate whose voters' grants it knew all. */
    Term informedIn = Term.NONE;

    Instant heard = Instant.MIN;

    /** Its own lease; longer than any until it has told. */
    Duration lease = LeaseTimes.LONGEST;

    /** Whether it was asked once more since the last beat, because it refused. */
    boolean repeated;

}
