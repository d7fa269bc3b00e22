package io.processhub.internal.hub;

import java.util.concurrent.ConcurrentHashMap;

import io.processhub.internal.call.HubCalls;
import io.processhub.internal.progress.ProgressBoard;
import io.processhub.internal.query.WatchNotifications;

/**
 * The part of a member that reaches children wherever they run: calls and watches. It
 * works as long as the member listens to the cluster. It does not depend on
 * {@link Hosting}, which registers as the receiver of calls. Thread-safe.
 */
record Calling(HubCalls calls, EntityStarts starts, ProgressBoard progress, WatchNotifications notifications) {

    static Calling of(HubSetup setup, MemberContext member) {
        EntityStarts starts = new EntityStarts(member.requests(), new ConcurrentHashMap<>());
        HubCalls calls = new HubCalls(setup.hubId(), new MemberRoutes(setup, member, starts), setup.types().json(),
                setup.cluster(), member.executor(), member.gate()::requireCalls, setup.observer(), member.firstNumber(),
                setup.execution().maxQueuedBytes());
        ProgressBoard progress = new ProgressBoard(setup.types().json());
        WatchNotifications notifications = new WatchNotifications(setup.watches(), setup.cluster(), progress);
        progress.onChange(notifications::progressed);
        return new Calling(calls, starts, progress, notifications);
    }

}
