package io.processhub.internal.core.protocol;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.core.restart.RestartSummary;
import io.processhub.internal.core.restart.WorkStatus;
import io.processhub.internal.core.status.BlockedCode;
import io.processhub.internal.core.status.ProbationStatus;
import io.processhub.internal.core.status.SourceStatus;
import org.jspecify.annotations.Nullable;

/**
 * A message between members. Messages may be lost, delayed, duplicated or reordered, so
 * correctness never depends on the delivery of a single message.
 */
public sealed interface Message permits Message.Hello, Message.Goodbye, Message.StartChildren, Message.StartResponse,
        Message.MoveChild, Message.PinChild, Message.Rebalance, Message.Refresh, Message.Operate,
        Message.PrepareChildren, Message.ChildrenPrepared, Message.Arrived, Message.Records, Message.GossipRecords,
        Message.Digest, Message.SyncRequest, Message.SyncEnd, Message.Load, Message.Takeovers, Message.PollSource,
        Message.SourcePolled, Message.Watching, Message.Progress, Message.Withdrawn, Message.Stalls, Message.PollWorker,
        Message.WorkerStatus, Message.RegistryBuckets, Message.StartPermitRequest, Message.StartPermits,
        Message.PermittedMoves, Message.ActiveFailures, Message.LoanRequest, Message.LoanOffer, VotingMessage,
        CallMessage, EntityMessage, ErasureMessage, LimitMessage {

    /**
     * The protocol number. Members whose numbers differ do not share a cluster. Raise it
     * when a message or another wire record changes its form or its meaning.
     */
    int PROTOCOL = 6;

    /**
     * Introduces the sender as a member that runs the hub.
     *
     * @param member the sender
     * @param reply whether this is a reply to another hello, and so needs no reply
     * @param knowsVoters whether the sender knows the voter set, or knows that one exists
     * @param missesMember whether the sender has lost contact with a member that may
     * return
     * @param informed whether the sender has all registry records that existed when it
     * joined
     * @param profile the sender's settings, and whether moves are paused
     * @param suspectsVoters whether the sender knows no voter set, but must assume that
     * one exists behind a partition
     */
    record Hello(Member member, boolean reply, boolean knowsVoters, boolean missesMember, boolean informed,
            MemberProfile profile, boolean suspectsVoters) implements Message {
    }

    /** Announces that the sender is leaving permanently. */
    record Goodbye(MemberId member) implements Message {
    }

    /**
     * A request to the owner of children to start them.
     *
     * @param replyTo the requesting node
     * @param request the ID of the request on that node, which also becomes the
     * {@link ChildRecord#startId()}
     * @param hops how often the request has been forwarded
     * @param awaitBuilt whether to respond only after the creation of the beans has
     * succeeded or failed
     * @param unlessStopped whether children that were stopped remain stopped
     * @param paceMillis how long the response may wait for a child to run, which paces a
     * bulk start
     * @param timeoutMillis how long the caller waits
     */
    record StartChildren(String replyTo, long request, List<ChildSpec> specs, int hops, boolean awaitBuilt,
            boolean unlessStopped, long paceMillis, long timeoutMillis) implements Message {

        public StartChildren {
            specs = List.copyOf(specs);
        }

        /** Return a copy of this request for forwarding some of its children. */
        public StartChildren passedOn(List<ChildSpec> some) {
            return new StartChildren(this.replyTo, this.request, some, this.hops + 1, this.awaitBuilt,
                    this.unlessStopped, this.paceMillis, this.timeoutMillis);
        }
    }

    /** The response to {@link StartChildren} for some of its children. */
    record StartResponse(long request, Map<ChildKey, Claim> started, List<ChildError> errors) implements Message {

        public StartResponse {
            started = Collections.unmodifiableMap(new LinkedHashMap<>(started));
            errors = List.copyOf(errors);
        }
    }

    /**
     * A request to the member that runs a child to hand the child over.
     *
     * @param epoch the epoch of that member's claim
     */
    record MoveChild(ChildKey key, long epoch, MemberId target) implements Message {
    }

    /**
     * Tells the target of a move to keep the child, although it is not the owner.
     *
     * @param awayFrom a member from which the child stays away even after a membership
     * change, or {@code null} if any such change ends the pin
     */
    record PinChild(ChildKey key, @Nullable MemberId awayFrom) implements Message {
    }

    /**
     * An operator command that the sender forwards to the affected member.
     *
     * @param member the affected member; a member that has since replaced it ignores the
     * command
     * @param weight the new weight, for {@link Operation#WEIGHT}
     */
    record Operate(MemberId member, Operation operation, double weight) implements Message {

        /** The commands that an operator can send to a member. */
        public enum Operation {

            /** Retain the current children, but accept no new ones. */
            CORDON,
            /** Accept children again. */
            UNCORDON,
            /** Change the member's share of the children. */
            WEIGHT,
            /** Hand over all children, and leave. */
            DRAIN

        }

    }

    /** A request to return the receiver's manually moved children to their owners. */
    record Rebalance() implements Message {
    }

    /**
     * A request that the receiver poll its child sources soon. It applies only to the
     * sources for which the receiver is responsible.
     */
    record Refresh() implements Message {
    }

    /**
     * A request to poll a source, apply the result, and respond with
     * {@link SourcePolled}.
     *
     * @param replyTo the requesting node
     */
    record PollSource(String replyTo, long request, String source) implements Message {
    }

    /**
     * The response to {@link PollSource}.
     *
     * @param versions versions of the records that the source has changed recently
     * @param failure why the result was not applied; null if it was
     */
    record SourcePolled(long request, Map<ChildKey, Long> versions, @Nullable String failure) implements Message {

        public SourcePolled {
            versions = Collections.unmodifiableMap(new LinkedHashMap<>(versions));
        }

    }

    /**
     * A request to create the beans of children that are about to migrate to the
     * receiver.
     *
     * @param replyTo the node on which the children currently run
     */
    record PrepareChildren(String replyTo, List<ChildSpec> specs) implements Message {

        public PrepareChildren {
            specs = List.copyOf(specs);
        }
    }

    /**
     * The response to {@link PrepareChildren} for some of its children.
     *
     * @param member the member that received the request
     * @param failures the children that cannot migrate to that member, with the reasons
     */
    record ChildrenPrepared(MemberId member, List<ChildKey> ready, Map<ChildKey, String> failures) implements Message {

        public ChildrenPrepared {
            ready = List.copyOf(ready);
            failures = Collections.unmodifiableMap(new LinkedHashMap<>(failures));
        }
    }

    /**
     * Reports that children that were transferred to the sender are now running there. If
     * a child sends heartbeats and its move overlaps, the report follows its first
     * heartbeat or failure.
     */
    record Arrived(MemberId member, List<ChildKey> keys) implements Message {

        public Arrived {
            keys = List.copyOf(keys);
        }
    }

    /** Children that are being taken over from lost members, or recently were. */
    record Takeovers(List<Takeover> takeovers) implements Message {

        public Takeovers {
            takeovers = List.copyOf(takeovers);
        }

        /**
         * The latest takeover of a child.
         *
         * @param epoch the epoch of the claim that was lost
         * @param crashes how many members in a row were lost while running the child; 0
         * if the child is no longer suspected of crashing them
         * @param lost the member that held the claim
         * @param taker the member that took the claim or freed it
         * @param survivedMillis the time from the previous takeover to the crash; 0 if
         * unknown
         * @param ageMillis the time since the takeover
         */
        public record Takeover(ChildKey key, long startId, long epoch, int crashes, MemberId lost, MemberId taker,
                long survivedMillis, long ageMillis) {
        }

    }

    /** Reports a member's load, from 0 to 1. */
    record Load(MemberId member, double load) implements Message {
    }

    /** Records from the sender's copy of the registry. */
    record Records(List<ChildRecord> records) implements Message {

        public Records {
            records = List.copyOf(records);
        }
    }

    /**
     * Gossip with records that were new to the sender. A receiver forwards those that are
     * also new to it.
     */
    public record GossipRecords(List<ChildRecord> records) implements Message {

        public GossipRecords {
            records = List.copyOf(records);
        }
    }

    /**
     * Checksums of the sender's copy of the registry, with one checksum for each group of
     * records (bucket). The receiver responds with its records in the buckets whose
     * checksums differ.
     *
     * @param replyTo the requesting node
     * @param buckets the checksums; see {@code RegistryView.digest()}
     * @param reply whether this is a reply to another digest, so that the receiver does
     * not send its own
     */
    record Digest(String replyTo, List<Long> buckets, boolean reply) implements Message {

        public Digest {
            buckets = List.copyOf(buckets);
        }
    }

    /**
     * A request for the registry records that a newly joined member lacks. As for a
     * {@link Digest}, the receiver responds with all groups of records whose checksums
     * differ.
     *
     * @param replyTo the requesting node
     * @param buckets the checksums; see {@code RegistryView.digest()}
     */
    record SyncRequest(String replyTo, List<Long> buckets) implements Message {

        public SyncRequest {
            buckets = List.copyOf(buckets);
        }
    }

    /** Signals that all records for a {@link SyncRequest} have been sent. */
    record SyncEnd() implements Message {
    }

    /**
     * Exchanges the subscriptions to states between two nodes.
     *
     * @param node the sender
     * @param watched children that the sender watches
     * @param ended children that the sender no longer watches
     * @param changed children that the receiver watches, and whose states may have
     * changed
     */
    record Watching(String node, List<ChildKey> watched, List<ChildKey> ended,
            List<ChildKey> changed) implements Message {
    }

    /** Exchanges the subscriptions to progress, and its values, between two nodes. */
    record Progress(String node, ProgressExchange exchange) implements Message {
    }

    /** Hints that running messages may have been canceled or replaced. */
    record Withdrawn(List<Withdrawal> hints) implements Message {
    }

    /**
     * Reports the children of a member that make no progress, for display only.
     *
     * @param stalled the number of stalled starts at each step
     * @param blocked the calls and callbacks that have been blocked the longest
     */
    record Stalls(MemberId member, Map<String, Long> stalled, List<BlockedCode> blocked) implements Message {
    }

    /**
     * Requests a {@link WorkerStatus} for a member that only calls.
     *
     * @param digest the digest of its view if it also requests {@link RegistryBuckets},
     * otherwise empty
     */
    record PollWorker(String replyTo, List<Long> digest) implements Message {
    }

    /**
     * Describes a worker to a member that only calls.
     *
     * @param serving whether it has a quorum and the registry, and is not leaving
     * @param entityTypes the names of the interfaces that each entity type implements
     * @param childTypes the same for the other types
     * @param rejecting whether it rejects calls, because it expects no quorum soon
     * @param limits its limits of messages, as in {@link MemberProfile}
     * @param probation why it has not proved itself, if so
     */
    record WorkerStatus(Member member, boolean serving, Map<String, List<String>> entityTypes,
            Map<String, List<String>> childTypes, boolean rejecting, List<LimitMessage.Limit> limits,
            Map<String, SourceStatus> sources, @Nullable ProbationStatus probation) implements Message {
    }

    /**
     * Replaces some buckets in the view of a member that only calls.
     *
     * @param more whether further buckets differ
     */
    record RegistryBuckets(List<Long> buckets, List<ChildRecord> records, boolean more) implements Message {
    }

    /**
     * Sent periodically by an unproven member, to borrow children and to learn how they
     * work elsewhere.
     *
     * @param wanted the children that are to move to the sender. They replace those of
     * its previous request.
     * @param watched the children whose status the response must include
     * @param passed the types that have passed their trials on the sender
     */
    record LoanRequest(MemberId borrower, Set<ChildKey> wanted, Set<ChildKey> watched,
            List<String> passed) implements Message {
    }

    /**
     * The response to a {@link LoanRequest}.
     *
     * @param children for each type, the sender's watched children and its best few
     */
    record LoanOffer(MemberId lender, Map<String, Map<ChildKey, WorkStatus>> children) implements Message {
    }

    /**
     * Requests permits to start children of a type that has a start limit. It replaces
     * the sender's previous request for that type.
     *
     * @param replyTo the requesting node
     */
    record StartPermitRequest(String replyTo, long request, String type, int count) implements Message {
    }

    /**
     * The response to {@link StartPermitRequest}.
     *
     * @param count the number of permits, or 0 if the request is still waiting
     */
    record StartPermits(long request, String type, int count) implements Message {
    }

    /** Names children that are about to move to the receiver, and have a start permit. */
    record PermittedMoves(List<ChildKey> keys) implements Message {

        public PermittedMoves {
            keys = List.copyOf(keys);
        }
    }

    /**
     * Passes the failures of a child's active replicas to a standby, which continues to
     * count them if it is promoted.
     */
    record ActiveFailures(ChildKey key, long startId, RestartSummary history) implements Message {

    }

}
