package io.processhub.internal.member.request;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.ProcessHubException;
import io.processhub.StartResult;
import io.processhub.internal.core.key.EntityRanges;
import org.jspecify.annotations.Nullable;

/**
 * Requests the claim under which an entity can be activated. Thread-safe.
 */
public final class EntityStarts {

    private final RequestSubmitter requests;

    /** The requests in flight, which the entities of a range share. */
    private final Map<ChildKey, CompletableFuture<StartResult>> starts = new ConcurrentHashMap<>();

    public EntityStarts(RequestSubmitter requests) {
        this.requests = requests;
    }

    /**
     * Start the range of an entity.
     * @return a stage that completes with the claim if it already existed, and fails if
     * nothing can be started now
     */
    public CompletionStage<@Nullable Claim> start(ChildKey entity) {
        ChildSpec spec = EntityRanges.spec(entity);
        CompletableFuture<StartResult> request = this.starts.computeIfAbsent(spec.key(),
                (_) -> this.requests.activate(List.of(spec)));
        return request.whenComplete((_, _) -> this.starts.remove(spec.key(), request)).thenCompose((result) -> {
            if (result.errors().isEmpty()) {
                return CompletableFuture.<@Nullable Claim>completedFuture(null);
            }
            ChildError error = result.errors().getFirst();
            return (error instanceof ChildError.AlreadyExists exists)
                    ? CompletableFuture.completedFuture(exists.holders().stream().findFirst().orElse(null))
                    : CompletableFuture.failedFuture(new ProcessHubException(error.message()));
        });
    }

}
