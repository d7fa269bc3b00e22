package io.processhub;

import java.util.Map;
import java.util.Set;

import io.processhub.internal.Values;

/**
 * An application instance that runs the hub, as the other members see it.
 *
 * @param id the member's boot ID
 * @param node the ID of the cluster node to which messages for the member are sent; it
 * may change when the cluster merges after a network partition
 * @param name the address that the member listens on, as {@code host:port}; it usually
 * stays the same after a restart
 * @param weight the member's share of the children relative to the other members; greater
 * than 0 and at most 1000
 * @param labels the member's labels, such as {@code zone=a}
 * @param status whether the member accepts children
 * @param application the application that the member runs
 * @param place the key that distribution strategies use to place children on the member:
 * its name or, after a rolling upgrade, the place of the member that it replaced
 */
public record Member(MemberId id, String node, String name, double weight, Map<String, String> labels, Status status,
        Application application, String place) {

    /**
     * The label that holds {@code processhub.cluster.member-name}, by which the other
     * members recognize a member that rejoins with a different address.
     */
    public static final String NAME_LABEL = "member-name";

    /** Indicates whether a member accepts children. */
    public enum Status {

        /** The member accepts children. */
        UP,

        /** The member is handing over its children and accepts no new ones. */
        DRAINING,

        /** The member keeps its children but accepts no new ones. */
        CORDONED,

        /**
         * The member has yet to show that it can do the work of the others. It borrows a
         * few children, and receives others only if no member that is {@link #UP} can run
         * them.
         */
        UNPROVEN

    }

    /**
     * The application that a member runs, as reported by that member.
     *
     * @param name the application name
     * @param version the application version, or an empty string if it has none
     * @param types the child types that the member has; empty if it has not reported them
     * @param sources the names of the member's {@link ChildSource} beans
     * @param children a fingerprint of the children in the member's configuration, which
     * is equal for equal configurations
     * @param since the time since which members with this version and these configured
     * children have run without a gap, in milliseconds since 1970-01-01T00:00:00Z
     */
    public record Application(String name, String version, Set<String> types, Set<String> sources, String children,
            long since) {

        /** The placeholder for a member that has not reported its application. */
        public static final Application UNKNOWN = new Application("", "", Set.of(), Set.of(), "", 0);

        /** Create an application with sorted, unmodifiable copies of the sets. */
        public Application {
            types = Values.sorted(types);
            sources = Values.sorted(sources);
        }

        /**
         * Return a copy of this application with the given start time.
         * @param since the start time, in milliseconds since 1970-01-01T00:00:00Z
         * @return the modified copy, or this instance if it equals {@link #UNKNOWN}
         */
        public Application since(long since) {
            return equals(UNKNOWN) ? this
                    : new Application(this.name, this.version, this.types, this.sources, this.children, since);
        }

        /**
         * Return whether the given application has the same name, version and configured
         * children as this one.
         * @param other the application to compare with
         * @return {@code true} if all three are equal
         */
        public boolean isSameAs(Application other) {
            return this.name.equals(other.name) && this.version.equals(other.version)
                    && this.children.equals(other.children);
        }

        /**
         * Return whether the given application is a different version of this application
         * that was deployed later.
         * @param other the application to compare with
         * @return {@code true} if it supersedes this one; {@code false} otherwise, or if
         * either has no version
         */
        public boolean isOutdatedBy(Application other) {
            return this.since < other.since && !this.version.isEmpty() && !other.version.isEmpty()
                    && !this.version.equals(other.version) && this.name.equals(other.name);
        }

    }

    /**
     * Create a member. An empty place defaults to the member's name.
     * @throws IllegalArgumentException if the weight is out of range
     */
    public Member {
        Values.check(weight > 0 && weight <= 1000, "weight", weight, "more than 0, at most 1000");
        labels = Values.sorted(labels);
        place = place.isEmpty() ? name : place;
    }

    /**
     * Create a member that accepts children and has weight 1 and no labels.
     * @param id the member's boot ID
     * @param node the ID of the member's cluster node
     * @param name the address that the member listens on
     */
    public Member(MemberId id, String node, String name) {
        this(id, node, name, 1, Map.of(), Status.UP, Application.UNKNOWN, name);
    }

    /**
     * Return a copy of this member with the given status.
     * @param status the new status
     * @return the modified copy
     */
    public Member withStatus(Status status) {
        return new Member(this.id, this.node, this.name, this.weight, this.labels, status, this.application,
                this.place);
    }

    /**
     * Return a copy of this member with the given weight.
     * @param weight the new weight; greater than 0 and at most 1000
     * @return the modified copy
     * @throws IllegalArgumentException if the weight is out of range
     */
    public Member withWeight(double weight) {
        return new Member(this.id, this.node, this.name, weight, this.labels, this.status, this.application,
                this.place);
    }

    /**
     * Return a copy of this member with the given cluster node.
     * @param node the ID of the cluster node
     * @return the modified copy
     */
    public Member withNode(String node) {
        return new Member(this.id, node, this.name, this.weight, this.labels, this.status, this.application,
                this.place);
    }

    /**
     * Return a copy of this member with the given application.
     * @param application the application that the member runs
     * @return the modified copy
     */
    public Member withApplication(Application application) {
        return new Member(this.id, this.node, this.name, this.weight, this.labels, this.status, application,
                this.place);
    }

    /**
     * Return a copy of this member with the given place.
     * @param place the new placement key
     * @return the modified copy
     */
    public Member withPlace(String place) {
        return new Member(this.id, this.node, this.name, this.weight, this.labels, this.status, this.application,
                place);
    }

    /**
     * Return whether this member accepts children.
     * @return {@code true} if the status is {@link Status#UP}
     */
    public boolean isUp() {
        return this.status == Status.UP;
    }

    /**
     * Return whether this member has yet to show that it works.
     * @return {@code true} if the status is {@link Status#UNPROVEN}
     */
    public boolean isUnproven() {
        return this.status == Status.UNPROVEN;
    }

    /**
     * Return whether this member is handing over its children in order to leave the hub.
     * @return {@code true} if the status is {@link Status#DRAINING}
     */
    public boolean isLeaving() {
        return this.status == Status.DRAINING;
    }

    /**
     * Return whether this member has the given child type.
     * @param type the child type
     * @return {@code true} if the member has reported the type, or has not reported its
     * types at all
     */
    public boolean knows(String type) {
        // A range of entities needs the type of those entities.
        String needed = type.startsWith("@range/") ? type.substring(type.indexOf('/') + 1) : type;
        return this.application.types().isEmpty() || this.application.types().contains(needed);
    }

    /**
     * Return whether this member has the type and the labels that a child requires.
     * @param spec the child's spec
     * @return {@code true} if this member can run the child
     */
    public boolean canRun(ChildSpec spec) {
        return knows(spec.type()) && spec.placement().admits(this);
    }

}
