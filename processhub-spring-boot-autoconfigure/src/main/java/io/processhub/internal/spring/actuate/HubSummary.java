package io.processhub.internal.spring.actuate;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.Quorum;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.status.ProbationStatus;
import io.processhub.internal.feature.message.limit.MessageLimits;
import io.processhub.internal.member.health.Vitals;
import io.processhub.internal.member.hub.HubParts;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.support.health.TlsStatus;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.OperationResponseBody;

/**
 * Everything that the dashboard's overview shows. Its size does not depend on the number
 * of children, and creating it takes one pass over this member's view of the registry.
 *
 * @param states the number of children in each state that has any
 * @param examples the first few children in each state that needs attention
 * @param members the visible members, oldest first, followed by unreachable members that
 * still hold children
 * @param types the first types of the children, in alphabetical order
 * @param dots one entry for each replica, or none if there are too many to draw
 * @param warnings the problems that this member reports about itself, and the blocked and
 * stalled children of all members
 * @param entityTypes the entity types of this member
 * @param messages the backlog, or {@code null} if the hub has no database for messages
 * @param arbitrated whether a database decides which members continue
 * @param failing the number of children that keep failing or have a parked standby
 * @param erasures the latest erasures that operators have started on this member
 */
public record HubSummary(String id, boolean alive, String localMember, Quorum quorum, Map<String, String> strategies,
        String expectedFailover, boolean movesPaused, int children, Map<String, Integer> states,
        Map<String, List<ChildCensus.Example>> examples, List<MemberRow> members, Collection<String> types,
        List<ChildCensus.Dot> dots, List<MoveBatch> moves, List<Warning> warnings, List<String> entityTypes,
        @Nullable MessageBacklog messages, List<MessageLimits.Status> messageLimits, boolean arbitrated, int failing,
        List<OperatorErasure.Row> erasures) implements OperationResponseBody {

    private static final int MAX_BLOCKED = 3;

    private static final Duration EXPIRY_WARNING = Duration.ofDays(7);

    /**
     * One member.
     *
     * @param status see {@link MemberStatus}
     * @param version the version of its application, which may be empty
     * @param unproven what it has yet to prove, if anything
     * @param silentSeconds how long a member that is still in the hub has been silent
     */
    public record MemberRow(String id, String name, String status, double weight, String version,
            Map<String, String> labels, int active, int standby, @Nullable String unproven,
            @Nullable Long silentSeconds) {
    }

    /** A problem that is not the state of a child. */
    public record Warning(String title, String detail) {
    }

    public static HubSummary of(OperatedHub operated, RecentMoves moves, SanitizedValues values) {
        LocalHub hub = operated.hub();
        List<Member> members = hub.members();
        ChildCensus census = ChildCensus.of(hub, values);
        Map<MemberId, Duration> silent = hub.inspector().silentMembers();
        List<Warning> warnings = warnings(hub, operated.tls(), values);
        operated.clusterProblems()
            .get()
            .forEach((detail, problem) -> warnings
                .add(new Warning(detail.equals(HubParts.PRIMARY) ? "The database is not the primary"
                        : "Other instances run outside this cluster", problem.toString())));
        List<MemberRow> rows = new ArrayList<>();
        for (Member member : members) {
            ProbationStatus probation = hub.inspector().probations().get(member.id());
            Duration silence = silent.get(member.id());
            rows.add(new MemberRow(member.id().value(), nameOf(member),
                    MemberStatus.of(member, silent.keySet(), hub.inspector()), member.weight(),
                    member.application().version(), member.labels(), census.active(member.id()),
                    census.standby(member.id()), (probation != null) ? probation.reason() : null,
                    (silence != null) ? silence.toSeconds() : null));
        }
        for (MemberId lost : census.unreachable()) {
            if (members.stream().map(Member::id).noneMatch(lost::equals)) {
                rows.add(new MemberRow(lost.value(), lost.address(), Query.UNREACHABLE, 1, "", Map.of(),
                        census.active(lost), census.standby(lost), null, null));
            }
        }
        warnings.addAll(0, losses(moves, rows));
        return new HubSummary(operated.id(), hub.isAlive(), hub.localMember().id().value(), hub.quorum(),
                operated.config().strategies(), operated.config().expectedFailover(), hub.areMovesPaused(),
                census.total(), census.states(), census.examples(), rows, census.types(), census.dots(),
                MoveBatch.of(moves.list((_) -> true, RecentMoves.MAX_MOVES)), warnings, operated.entityTypes(),
                (hub.messages().database() != null)
                        ? MessageBacklog.of(hub.inspector().vitals().messages(), hub.messages().stalls()) : null,
                hub.messages().limits().status(), hub.inspector().vitals().arbitrated(), census.failing(),
                operated.erasures().stream().limit(10).map((erasure) -> erasure.row(values)).toList());
    }

    /** A silent member can be removed before it has been shown as unreachable. */
    private static List<Warning> losses(RecentMoves moves, List<MemberRow> rows) {
        return moves.recentLosses()
            .stream()
            .filter((lost) -> rows.stream()
                .noneMatch((row) -> new MemberId(row.id()).address().equals(lost.id().address())
                        || row.name().equals(nameOf(lost))))
            .map((lost) -> new Warning(nameOf(lost) + " was lost",
                    "It crashed, was paused or became unreachable in the last minutes, and has not returned."))
            .toList();
    }

    private static String nameOf(Member member) {
        return member.labels().getOrDefault(Member.NAME_LABEL, member.name());
    }

    private static List<Warning> warnings(LocalHub hub, @Nullable TlsStatus tls, SanitizedValues values) {
        List<Warning> warnings = (tls != null) ? tlsWarnings(tls) : new ArrayList<>();
        Vitals vitals = hub.inspector().vitals();
        add(warnings, "Writes to the durable store are failing or slow, or were lost", vitals.writes().problem());
        add(warnings, "Alarms are failing or late", values.error(vitals.alarms().problem(), null));
        add(warnings, "This member is short of memory", hub.inspector().memory().problem());
        add(warnings, "The database holds a long snapshot", hub.messages().snapshotProblem().orElse(null));
        hub.messages().pauses().describe(MAX_BLOCKED).forEach((pause) -> add(warnings, "Messages are paused", pause));
        add(warnings, "The last request to the arbiter database failed", vitals.arbiterFailure());
        List<Member> members = hub.members();
        for (Member member : members) {
            ProbationStatus probation = hub.inspector().probations().get(member.id());
            if (probation != null && probation.halted() && !member.isLeaving()) {
                add(warnings, "Member " + member.name() + " is halted, and stays unready",
                        new ProbationStatus(probation.reason(), values.error(probation.error(), null), true)
                            .describe());
            }
        }
        if (!members.isEmpty() && members.stream().noneMatch((member) -> member.isUp() || member.isUnproven())) {
            add(warnings, "No member accepts children",
                    "All are cordoned or leaving, so no child can start or be taken over.");
        }
        hub.inspector()
            .sourceProblems()
            .forEach((source, problem) -> add(warnings, "Child source " + source + " needs attention",
                    values.error(problem, null)));
        for (Message.Stalls report : hub.inspector().stalls()) {
            String member = report.member().address();
            report.stalled()
                .forEach((step, count) -> warnings
                    .add(new Warning("Children have not started for 30 s", count + ((count == 1) ? " is" : " are")
                            + " waiting at the step '" + step + "'. The log of " + member + " has the details.")));
            report.blocked()
                .stream()
                .limit(MAX_BLOCKED)
                .forEach((code) -> warnings.add(new Warning("Child " + code.child() + " is blocked",
                        code.operation() + " has not returned for " + code.seconds() + " s on " + member + ".")));
        }
        List<String> peers = hub.inspector().unreachedPeers();
        if (!peers.isEmpty()) {
            warnings.add(new Warning("Some discovered instances have not joined", String.join(", ", peers)));
        }
        hub.differingSettings().forEach((setting) -> add(warnings, "Members have different settings", setting));
        return warnings;
    }

    private static void add(List<Warning> warnings, String title, @Nullable String problem) {
        if (problem != null) {
            warnings.add(new Warning(title, problem));
        }
    }

    private static List<Warning> tlsWarnings(TlsStatus tls) {
        List<Warning> warnings = new ArrayList<>();
        String blockedBy = tls.startBlockedBy();
        if (blockedBy != null) {
            warnings.add(new Warning("This member does not start the hub", "It waits because " + blockedBy + "."));
        }
        tls.mismatches()
            .forEach((peer, cause) -> add(warnings, "The TLS settings of " + peer + " do not match", cause));
        Instant expiry = tls.certificateExpiry();
        if (expiry != null && expiry.isBefore(Time.now().plus(EXPIRY_WARNING))) {
            warnings.add(
                    new Warning("This member's TLS certificate must be replaced", "It is valid until " + expiry + "."));
        }
        return warnings;
    }

}
