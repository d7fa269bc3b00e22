package io.processhub.internal.core.coordination;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.registry.Registry;
import io.processhub.internal.core.request.RecordRequests;
import io.processhub.internal.core.request.StartRequestHandler;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches the registry map's responses to the components that are waiting for them.
 */
final class MapResponseHandler {

    private final LocalMember member;

    private final Registry registry;

    private final StartRequestHandler startHandler;

    private final List<RecordRequests<?>> requests;

    private final Duration retryDelay;

    MapResponseHandler(LocalMember member, Registry registry, StartRequestHandler startHandler,
            List<RecordRequests<?>> requests, Duration retryDelay) {
        this.member = member;
        this.registry = registry;
        this.startHandler = startHandler;
        this.requests = requests;
        this.retryDelay = retryDelay;
    }

    void onResponse(CoordinatorInput.MapResponse answer) {
        if (!this.registry.freshReads().ended(answer.call(), answer.records())) {
            onExecuted(this.registry.calls().ended(answer.call()), answer.records());
        }
    }

    private void onExecuted(List<RegistryCommand> commands, List<@Nullable ChildRecord> rows) {
        publishMoves(commands, rows);
        for (int i = 0; i < commands.size(); i++) {
            RegistryCommand command = commands.get(i);
            ChildRecord row = rows.get(i);
            this.registry.calls().applyResponse(command, row);
            this.requests.forEach((kind) -> kind.onResponse(command, row));
        }
    }

    private void publishMoves(List<RegistryCommand> commands, List<@Nullable ChildRecord> rows) {
        Map<MemberId, List<ChildKey>> moved = new TreeMap<>();
        for (int i = 0; i < commands.size(); i++) {
            ChildRecord row = rows.get(i);
            MemberId target = target(commands.get(i));
            if (target != null && row != null && !target.equals(this.member.self()) && row.claimOf(target) != null) {
                moved.computeIfAbsent(target, (to) -> new ArrayList<>()).add(row.key());
            }
        }
        moved.forEach((to, keys) -> this.member.publishEvent(new ProcessHubEvent.ChildrenMigrated(to, keys)));
    }

    /**
     * Return the member that receives a claim or the active role through the command, or
     * {@code null} if there is none.
     */
    private static @Nullable MemberId target(RegistryCommand command) {
        if (command instanceof RegistryCommand.Transfer transfer) {
            return transfer.target();
        }
        return (command instanceof RegistryCommand.Promote promote) ? promote.member() : null;
    }

    /**
     * Handle a batch of registry commands that received no response. The affected
     * children stay as they are. After a delay they are reconciled again, based on the
     * state at that time.
     */
    void failed(CoordinatorInput.MapFailed failed) {
        if (this.registry.freshReads().ended(failed.call(), List.of())) {
            return;
        }
        List<RegistryCommand> commands = this.registry.calls().ended(failed.call());
        List<ChildKey> keys = commands.stream().map(RegistryCommand::key).toList();
        keys.forEach(this.startHandler::mapFailed);
        this.requests.forEach((kind) -> commands.forEach(kind::onNoResponse));
        reconcileLater(keys);
    }

    /**
     * Handle a batch in which the durable store rejected some commands, which therefore
     * changed nothing. If the application requested such a command, its request fails. If
     * the hub issued the command itself, it is retried.
     */
    void onRejected(CoordinatorInput.MapRejected refused) {
        if (this.registry.freshReads().ended(refused.call(), List.of())) {
            return;
        }
        List<RegistryCommand> done = new ArrayList<>();
        List<@Nullable ChildRecord> rows = new ArrayList<>();
        List<RegistryCommand> commands = this.registry.calls().ended(refused.call());
        for (int i = 0; i < commands.size(); i++) {
            RegistryCommand command = commands.get(i);
            String reason = refused.reasons().get(command.key());
            if (reason == null) {
                done.add(command);
                rows.add(refused.records().get(i));
            }
            else {
                this.requests.forEach((kind) -> kind.onRejected(command, reason));
            }
        }
        onExecuted(done, rows);
        refused.reasons().forEach(this.startHandler::onRejected);
        reconcileLater(refused.reasons().keySet().stream().sorted().toList());
    }

    private void reconcileLater(List<ChildKey> keys) {
        this.member.work().removeAll(keys);
        this.member.later(this.retryDelay, () -> this.member.work().soon(keys));
    }

}
