package io.processhub.internal.spring.actuate;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.MemberId;
import io.processhub.internal.core.protocol.EntityMessage;
import io.processhub.internal.core.status.EntityListing;
import io.processhub.internal.member.hub.HubInspector;
import io.processhub.internal.member.hub.LocalHub;

/**
 * Looks up active entities for one request. Unlike the application's lookups, it tells an
 * inactive entity from one whose member does not respond, and does not wait for a member
 * that is known to be silent.
 */
final class EntityLookups {

    private final LocalHub hub;

    private final Set<MemberId> responding = new HashSet<>();

    private final Set<MemberId> unresponsive = new TreeSet<>();

    EntityLookups(LocalHub hub) {
        this.hub = hub;
        this.responding.add(hub.localMember().id());
        hub.inspector().respondingMembers().forEach((member) -> this.responding.add(member.id()));
    }

    /**
     * Return the record of each entity, which is empty if the entity is not active. The
     * result has no entry if that is unknown.
     */
    Map<ChildKey, Optional<ChildRecord>> find(List<ChildKey> keys) {
        HubInspector inspector = this.hub.inspector();
        Map<ChildKey, Optional<ChildRecord>> found = this.hub.registry()
            .findEntities(keys.stream().filter((key) -> this.responding.contains(inspector.holderOf(key))).toList());
        keys.stream().filter((key) -> !found.containsKey(key)).map(inspector::holderOf).forEach(this.unresponsive::add);
        return found;
    }

    /**
     * Return the record of an active entity. Without one, check {@link #isComplete()}.
     */
    Optional<ChildRecord> find(ChildKey key) {
        return find(List.of(key)).getOrDefault(key, Optional.empty());
    }

    /** Return the first active entities on some members. */
    List<ChildRecord> list(Predicate<MemberId> members, EntityMessage.EntityFilter filter) {
        this.hub.registry()
            .rangeHolders()
            .stream()
            .filter(members.and(Predicate.not(this.responding::contains)))
            .forEach(this.unresponsive::add);
        EntityListing listing = this.hub.registry()
            .listInRanges(members.and(Predicate.not(this.unresponsive::contains)), filter);
        this.unresponsive.addAll(listing.unresponsive());
        return listing.records();
    }

    /** Return whether every member that the lookups have needed has responded. */
    boolean isComplete() {
        return this.unresponsive.isEmpty();
    }

    /** Return whether a lookup has needed a member, and has received no response. */
    boolean lacks(MemberId member) {
        return this.unresponsive.contains(member);
    }

    /** Return the IDs of the members that have not responded. */
    List<String> unresponsive() {
        return this.unresponsive.stream().map(MemberId::value).toList();
    }

    /** Reject the request for an entity if its lookup has received no response. */
    void requireComplete(ChildKey key) {
        if (!isComplete()) {
            throw new RejectedRequestException(RejectedRequestException.UNAVAILABLE, describeUnknown(key));
        }
    }

    String describeUnknown(ChildKey key) {
        if (!this.hub.isAlive()) {
            return "It is unknown whether the entity is active, because the hub is not running on this member.";
        }
        return "It is unknown whether the entity is active, because its member "
                + this.hub.inspector().holderOf(key).address() + " does not respond.";
    }

}
