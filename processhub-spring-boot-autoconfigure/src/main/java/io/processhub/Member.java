package io.processhub;

import java.util.Map;
import java.util.Set;

import io.processhub.internal.Values;

/**
 * An application instance that runs the hub. See {@code docs/reference/members.md}.
 *
 * @param id the member's boot ID
 * @param node the ID of the member's cluster node, which may change after a network
 * partition
 * @param name the address that the member listens on, as {@code host:port}
 * @param weight the member's relative share of the children; greater than 0 and at most
 * 1000
 * @param labels the member's labels, such as {@code zone=a}
 * @param status whether the member accepts children
 * @param application the application that the member runs
 * @param place the key by which distribution strategies place children: the member's
 * name, or the place of the member that it replaced in an upgrade
 */
public record Member(MemberId id, String node, String name, double weight, Map<String, String> labels, Status status,
        Application application, String place) {

    /** The label that holds {@code processhub.cluster.member-name}. */
    public static final String NAME_LABEL = "member-name";

    /** Indicates whether a member accepts children. */
    public enum Status {

        /** The member accepts children. */
        UP,

        /** The member is handing over its children and accepts no new ones. */
        DRAINING,

        /** The member keeps its children but accepts no new ones. */
        CORDONED,

        /** The member is new, and borrows a few children to show that it can run them. */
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

        /** Return a copy with the given start time, unless this is {@link #UNKNOWN}. */
        public Application since(long since) {
            return equals(UNKNOWN) ? this
                    : new Application(this.name, this.version, this.types, this.sources, this.children, since);
        }

        /**
         * Return whether the given application has the same name, version and configured
         * children.
         */
        public boolean isSameAs(Application other) {
            return this.name.equals(other.name) && this.version.equals(other.version)
                    && this.children.equals(other.children);
        }

        /**
         * Return whether the given application is a different version of this one that
         * was deployed later. The result is {@code false} if either has no version.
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

    /** Create a member that accepts children and has weight 1 and no labels. */
    public Member(MemberId id, String node, String name) {
        this(id, node, name, 1, Map.of(), Status.UP, Application.UNKNOWN, name);
    }

    /** Return a copy of this member with the given status. */
    public Member withStatus(Status status) {
        return new Member(this.id, this.node, this.name, this.weight, this.labels, status, this.application,
                this.place);
    }

    /**
     * Return a copy of this member with the given weight.
     * @throws IllegalArgumentException if the weight is out of range
     */
    public Member withWeight(double weight) {
        return new Member(this.id, this.node, this.name, weight, this.labels, this.status, this.application,
                this.place);
    }

    /** Return a copy of this member with the given cluster node. */
    public Member withNode(String node) {
        return new Member(this.id, node, this.name, this.weight, this.labels, this.status, this.application,
                this.place);
    }

    /** Return a copy of this member with the given application. */
    public Member withApplication(Application application) {
        return new Member(this.id, this.node, this.name, this.weight, this.labels, this.status, application,
                this.place);
    }

    /** Return a copy of this member with the given place. */
    public Member withPlace(String place) {
        return new Member(this.id, this.node, this.name, this.weight, this.labels, this.status, this.application,
                place);
    }

    /** Return whether the status is {@link Status#UP}. */
    public boolean isUp() {
        return this.status == Status.UP;
    }

    /** Return whether the status is {@link Status#UNPROVEN}. */
    public boolean isUnproven() {
        return this.status == Status.UNPROVEN;
    }

    /** Return whether the status is {@link Status#DRAINING}. */
    public boolean isLeaving() {
        return this.status == Status.DRAINING;
    }

    /**
     * Return whether this member has the given child type, or has not reported any types.
     */
    public boolean knows(String type) {
        // A range of entities needs the type of those entities.
        String needed = type.startsWith("@range/") ? type.substring(type.indexOf('/') + 1) : type;
        return this.application.types().isEmpty() || this.application.types().contains(needed);
    }

    /** Return whether this member has the type and the labels that a child requires. */
    public boolean canRun(ChildSpec spec) {
        return knows(spec.type()) && spec.placement().admits(this);
    }

}
