package io.processhub.internal.protocol;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.registry.RegistryView;
import org.jspecify.annotations.Nullable;

/**
 * What members tell each other. May be lost, delayed, repeated or overtaken; nothing
 * rests on it alone.
 */
public sealed interface Message
        permits Message.Hello, Message.Goodbye, Message.StartChildren, Message.StartAnswer, Message.MoveChild,
        Message.Rebalance, Message.Refresh, Message.Operate, Message.PrepareChildren, Message.ChildrenPrepared,
        Message.Arrived, Message.Rows, Message.Rumours, Message.Digest, Message.SyncRequest, Message.SyncEnd,
        Message.Load, Message.Takeovers, Message.PollSource, Message.SourcePolled, VotingMessage, CallMessage {

    /**
     * Number of the protocol of this version. Raised with whatever members must not do or
     * send before all others know it, see {@link MembershipView#protocol()}.
     */
    int PROTOCOL = 1;

    /**
     * Who this member is, and that it runs the hub.
     *
     * @param member the sender
     * @param answer whether this answers another hello, so that it needs no answer
     * @param knowsVoters whether the sender knows whose votes count, or that somebody
     * does
     * @param missesMember whether the sender has lost a member that may come back
     * @param informed whether the sender has all rows there were when it came
     * @param profile what else it says of itself
     */
    record Hello(Member member, boolean answer, boolean knowsVoters, boolean missesMember, boolean informed,
            MemberProfile profile) implements Message {

        public Hello(Member member, boolean answer, boolean knowsVoters, boolean missesMember, boolean informed) {
            this(member, answer, knowsVoters, missesMember, informed, MemberProfile.NONE);
        }
    }

    /** This member leaves for good. */
    record Goodbye(MemberId member) implements Message {
    }

    /**
     * Please start these children, which you own.
     *
     * @param replyTo node that asks
     * @param request number of the call there; also the {@link ChildRecord#startId()}
     * @param hops how often the request was passed on
     * @param awaitBuilt whether to answer when they are built, or could not be
     * @param unlessStopped whether those that were stopped stay so
     */
    record StartChildren(String replyTo, long request, List<ChildSpec> specs, int hops, boolean awaitBuilt,
            boolean unlessStopped) implements Message {

        public StartChildren {
            specs = List.copyOf(specs);
        }

        public StartChildren(String replyTo, long request, List<ChildSpec> specs, int hops) {
            this(replyTo, request, specs, hops, false, false);
        }

        /** The same request for some of its children, one hop further. */
        public StartChildren passedOn(List<ChildSpec> some) {
            return new StartChildren(this.replyTo, this.request, some, this.hops + 1, this.awaitBuilt,
                    this.unlessStopped);
        }
    }

    /** What became of a {@link StartChildren}, for some of its children. */
    record StartAnswer(long request, Map<ChildKey, Claim> started, List<ChildError> errors) implements Message {

        /** Why a start is refused that would undo a stop. */
        public static final String STOPPED = "it was stopped before its start was answered";

        public StartAnswer {
            started = Collections.unmodifiableMap(new LinkedHashMap<>(started));
            errors = List.copyOf(errors);
        }
    }

    /**
     * Please hand over a child that you hold.
     *
     * @param epoch of the claim under which you hold it
     */
    record MoveChild(ChildKey key, long epoch, MemberId target) implements Message {
    }

    /**
     * An operator wants the receiver to change, and has asked the sender.
     *
     * @param member who is meant; whoever came after it is not
     * @param weight share of the children, for {@link Operation#WEIGHT}
     */
    record Operate(MemberId member, Operation operation, double weight) implements Message {

        /** What a member can be told. */
        public enum Operation {

            /** Keep your children, and take no others. */
            CORDON,
            /** Take children again. */
            UNCORDON,
            /** Take another share of the children. */
            WEIGHT,
            /** Hand over all children, and leave. */
            DRAIN

        }

    }

    /** Please let children that were moved to you by hand go where they belong. */
    record Rebalance() implements Message {
    }

    /** Please ask the sources of children soon, if that is up to you. */
    record Refresh() implements Message {
    }

    /**
     * Poll a source, apply the result, and respond with {@link SourcePolled}.
     *
     * @param replyTo node of the sender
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
     * Please build the beans of these children, which are about to come to you.
     *
     * @param replyTo node where they run
     */
    record PrepareChildren(String replyTo, List<ChildSpec> specs) implements Message {

        public PrepareChildren {
            specs = List.copyOf(specs);
        }
    }

    /**
     * What became of a {@link PrepareChildren}, for some of its children.
     *
     * @param member who was to prepare them
     * @param failures children that cannot come, and why
     */
    record ChildrenPrepared(MemberId member, List<ChildKey> ready, Map<ChildKey, String> failures) implements Message {

        public ChildrenPrepared {
            ready = List.copyOf(ready);
            failures = Collections.unmodifiableMap(new LinkedHashMap<>(failures));
        }
    }

    /** Children that were given to the sender run there now. */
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
         * @param epoch epoch of the claim that was lost
         * @param crashes members that were lost in a row while running the child; 0 if it
         * is no longer a suspect
         * @param lost the member that held the claim
         * @param taker the member that took the claim or freed it
         * @param survivedMillis time from the previous takeover to the crash; 0 if
         * unknown
         * @param ageMillis time since the takeover
         */
        public record Takeover(ChildKey key, long startId, long epoch, int crashes, MemberId lost, MemberId taker,
                long survivedMillis, long ageMillis) {
        }

    }

    /** How busy a member is, from 0 to 1. */
    record Load(MemberId member, double load) implements Message {
    }

    /** Rows of the registry as the sender knows them. */
    record Rows(List<ChildRecord> rows) implements Message {

        public Rows {
            rows = List.copyOf(rows);
        }
    }

    /** Rows that are news to the sender; those to whom they are news pass them on. */
    public record Rumours(List<ChildRecord> rows) implements Message {

        public Rumours {
            rows = List.copyOf(rows);
        }
    }

    /**
     * Digest of the sender's view; the receiver sends its rows of the buckets that
     * differ.
     *
     * @param replyTo node that asks
     * @param buckets see {@link RegistryView#digest()}
     * @param answer whether this answers another digest, so that the receiver sends none
     * back
     */
    record Digest(String replyTo, List<Long> buckets, boolean answer) implements Message {

        public Digest {
            buckets = List.copyOf(buckets);
        }
    }

    /**
     * The sender has just come: please send it all rows of the buckets that differ.
     *
     * @param replyTo node that asks
     * @param buckets see {@link RegistryView#digest()}
     */
    record SyncRequest(String replyTo, List<Long> buckets) implements Message {

        public SyncRequest {
            buckets = List.copyOf(buckets);
        }
    }

    /** All rows that were asked for by {@link SyncRequest} have been sent. */
    record SyncEnd() implements Message {
    }

}
