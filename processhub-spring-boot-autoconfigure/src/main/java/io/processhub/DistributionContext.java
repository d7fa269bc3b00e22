package io.processhub;

import java.util.Collection;
import java.util.List;

/**
 * Information about the hub that a {@link DistributionStrategy} may use, as seen by the
 * local member. A context is valid only during the call to which it is passed.
 */
public interface DistributionContext {

    /**
     * Return the members that accept children.
     * @return the members, oldest first; may be empty
     */
    List<Member> members();

    /**
     * Return the number of owners that each child should have. Children with different
     * numbers of replicas are placed in separate calls.
     * @return the number of replicas, at least 1
     */
    int copies();

    /**
     * Return the members that currently hold a claim for a child.
     * @param key the child ID
     * @return the holders of active replicas, and then those of standbys, each in the
     * order of their claims
     */
    List<MemberId> holders(ChildKey key);

    /**
     * Return all children that should be running, whatever their number of replicas.
     * @return the specs, in no particular order
     */
    Collection<ChildSpec> children();

    /**
     * Return the load that a member last reported. Members report their load only if the
     * strategy enables {@link DistributionStrategy#loadSampling()}.
     * @param member the member ID
     * @return the load from 0 (idle) to 1, or 0 if the member has not reported any
     */
    double load(MemberId member);

}
