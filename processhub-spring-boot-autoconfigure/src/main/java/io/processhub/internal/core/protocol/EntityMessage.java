package io.processhub.internal.core.protocol;

import java.util.List;
import java.util.Locale;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.internal.core.status.BusyChild;
import io.processhub.internal.core.status.ChildHistory;
import org.jspecify.annotations.Nullable;

/**
 * A message about the entities within ranges. These messages bypass the coordinator.
 */
public sealed interface EntityMessage extends Message {

    /**
     * Describes the sender.
     *
     * @param active the number of its active entities by type, without the stuck ones
     * @param stuck some of the entities that have not ended within their grace period
     * @param wantsRecords whether its application listens for changes of the registry
     * @param wantsMoves whether its application listens for moves
     */
    record EntityStatus(MemberId member, Map<String, Long> active, List<ChildRecord> stuck, boolean wantsRecords,
            boolean wantsMoves) implements EntityMessage {
    }

    /** Requests the first of the receiver's active entities that match a filter. */
    record ListEntities(String replyTo, long request, EntityFilter filter) implements EntityMessage {
    }

    /**
     * Selects a page of entities.
     *
     * @param prefix the beginning of their child IDs
     * @param search a part of their child IDs, in lower case
     */
    record EntityFilter(String after, String prefix, String search, int limit) {

        public boolean matches(ChildKey key) {
            String id = key.value();
            return id.compareTo(this.after) > 0 && id.startsWith(this.prefix)
                    && (this.search.isEmpty() || id.toLowerCase(Locale.ROOT).contains(this.search));
        }

    }

    /** Requests an action on those of the given entities that are active. */
    record ManageEntities(String replyTo, long request, Action action, List<ChildKey> keys) implements EntityMessage {
    }

    /** What can be requested for an active entity. */
    enum Action {

        FIND, STOP, RESTART

    }

    /**
     * The entities that a request has found.
     *
     * @param arrival the last move of the entity's range, if the request has named one
     * entity
     */
    record EntityRecords(long request, List<ChildRecord> records, @Nullable Arrival arrival) implements EntityMessage {
    }

    /** Requests what the receiver knows about the runs of any children. */
    record ListHistories(String replyTo, long request, List<ChildKey> keys, int maxFailures) implements EntityMessage {
    }

    record Histories(long request, List<ChildHistory> histories) implements EntityMessage {
    }

    record ListBusiest(String replyTo, long request) implements EntityMessage {
    }

    record Busiest(long request, List<BusyChild> children) implements EntityMessage {
    }

    /**
     * The move that brought a range to its holder.
     *
     * @param at the time in milliseconds since 1970
     */
    record Arrival(MemberId from, MemberId to, long at, ProcessHubEvent.MoveReason reason, long epoch) {
    }

    /**
     * Reports activations, passivations (as tombstones) and moves to a member that
     * listens for them.
     */
    record EntityChanges(List<ChildRecord> records, List<EntityMove> moves) implements EntityMessage {
    }

    /** Entities that continue on another member. */
    record EntityMove(List<ChildKey> keys, MemberId from, MemberId to, long epoch, ProcessHubEvent.MoveReason reason) {
    }

}
