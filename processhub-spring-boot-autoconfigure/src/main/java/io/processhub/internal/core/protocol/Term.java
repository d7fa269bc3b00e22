package io.processhub.internal.core.protocol;

import java.util.Comparator;

/**
 * The unique version of a {@link VoterSet}. Each voter set has a greater term than the
 * set that it replaces.
 *
 * @param ballot the Paxos ballot number, which increases each time a member starts a new
 * attempt to change the voter set
 * @param leader the address of that member, which breaks ties between equal ballots
 * @param index the number of changes that the member has made under this ballot
 */
public record Term(long ballot, String leader, int index) implements Comparable<Term> {

    /** The term before the first voter set. */
    public static final Term NONE = new Term(0, "", 0);

    private static final Comparator<Term> ORDER = Comparator.comparingLong(Term::ballot)
        .thenComparing(Term::leader)
        .thenComparingInt(Term::index);

    @Override
    public int compareTo(Term other) {
        return ORDER.compare(this, other);
    }

    public boolean isAfter(Term other) {
        return compareTo(other) > 0;
    }

    /** Return the term with the same ballot and leader, and with index 0. */
    public Term first() {
        return (this.index == 0) ? this : new Term(this.ballot, this.leader, 0);
    }

    Term next() {
        return new Term(this.ballot, this.leader, this.index + 1);
    }

}
