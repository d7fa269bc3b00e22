package io.processhub.internal.execution.call;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.core.registry.RegistryView;
import org.jspecify.annotations.Nullable;

/** Routes that change only when a test changes them. */
class FixedRoutes implements CallRoutes {

    static final MemberId SELF = new MemberId("self");

    final RegistryView view = new RegistryView();

    final List<Member> members;

    /** The results of successive registry lookups. */
    final Queue<CompletableFuture<@Nullable ChildRecord>> registry = new ArrayDeque<>();

    volatile boolean quorum = true;

    volatile boolean rejoining;

    FixedRoutes(List<Member> members) {
        this.members = new CopyOnWriteArrayList<>(members);
    }

    @Override
    public MemberId self() {
        return SELF;
    }

    @Override
    public @Nullable String findEncodingProblem(ChildKey key) {
        return null;
    }

    @Override
    public String timeoutHint() {
        return "";
    }

    @Override
    public List<Member> members() {
        return this.members;
    }

    @Override
    public boolean hasQuorum() {
        return this.quorum;
    }

    @Override
    public boolean holdsCalls() {
        return this.rejoining;
    }

    @Override
    public @Nullable ChildRecord recordOf(ChildKey key) {
        return this.view.get(key);
    }

    @Override
    public CompletionStage<@Nullable ChildRecord> readRecord(ChildKey key) {
        return this.registry.remove();
    }

    @Override
    public CompletionStage<@Nullable Claim> activate(ChildKey entity) {
        return new CompletableFuture<>();
    }

    @Override
    public @Nullable MemberId activatingMember(ChildKey key) {
        return null;
    }

}
