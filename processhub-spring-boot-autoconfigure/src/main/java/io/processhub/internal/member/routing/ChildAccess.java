package io.processhub.internal.member.routing;

import io.processhub.internal.execution.call.HubCalls;
import io.processhub.internal.execution.progress.ProgressBoard;
import io.processhub.internal.execution.query.WatchNotifications;
import io.processhub.internal.member.context.MemberContext;
import io.processhub.internal.member.request.EntityStarts;
import io.processhub.internal.member.setup.HubSetup;

/**
 * The part of a member that reaches children wherever they run: calls and watches. It
 * works as long as the member listens to the cluster. It does not depend on
 * {@code ChildRuntime}, which registers as the receiver of calls. Thread-safe.
 */
public record ChildAccess(HubCalls calls, EntityStarts starts, ProgressBoard progress,
        WatchNotifications notifications) {

    public static ChildAccess of(HubSetup setup, MemberContext member) {
        EntityStarts starts = new EntityStarts(member.requests());
        HubCalls calls = new HubCalls(setup.hubId(), new MemberRoutes(setup, member, starts), setup.types().json(),
                setup.cluster(), member.executor(), member.gate()::requireCalls, setup.observer(), member.firstNumber(),
                setup.execution().maxQueuedBytes());
        ProgressBoard progress = new ProgressBoard(setup.types().json());
        WatchNotifications notifications = new WatchNotifications(setup.watches(), setup.cluster(), progress);
        progress.onChange(notifications::progressed);
        return new ChildAccess(calls, starts, progress, notifications);
    }

}
