package io.processhub.internal.spring.test;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import io.processhub.CallOptions;
import io.processhub.ChildKey;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.Hub;
import io.processhub.internal.Templates;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.support.json.ValueJson;
import org.jspecify.annotations.Nullable;

/** A template that calls the children of connected test kits. Thread-safe. */
class StandaloneTemplate extends ProcessHubTemplate {

    private final ValueJson values;

    private final Function<Class<?>, String> types;

    private final Function<ChildKey, StandaloneChildRunner> runners;

    StandaloneTemplate(ValueJson values, Function<Class<?>, String> types,
            Function<ChildKey, StandaloneChildRunner> runners) {
        super(Templates.of(missingHub()));
        this.values = values;
        this.types = types;
        this.runners = runners;
    }

    private static Hub missingHub() {
        return (Hub) Proxy.newProxyInstance(Hub.class.getClassLoader(), new Class<?>[] { Hub.class }, (_, _, _) -> {
            throw new IllegalStateException("A ChildTestKit has no hub, and supports only messages and calls to"
                    + " connected kits. Pass a mock to with(), or use a ClusterTestKit.");
        });
    }

    @Override
    public <R extends @Nullable Object> CompletableFuture<R> ask(String id, Object message, Class<R> reply,
            Duration timeout) {
        return this.runners.apply(ChildKey.of(id)).ask(message, reply, timeout);
    }

    @Override
    public <T> T client(Class<T> api, String id) {
        return client(api, id, CallOptions.defaults());
    }

    @Override
    public <T> T client(Class<T> api, String id, Duration timeout) {
        return client(api, id, CallOptions.defaults().withTimeout(timeout));
    }

    @Override
    public <T> T client(Class<T> api, String id, CallOptions options) {
        return StandaloneChildRunner.client(api, ChildKey.of(id), options, this.runners, this.values);
    }

    @Override
    public <T> T entity(Class<T> api, String id, CallOptions options) {
        // A constructor may request the client before the entity's kit is connected.
        return StandaloneChildRunner.client(api, entityKey(api, id, options), options,
                (_) -> this.runners.apply(entityKey(api, id, options)), this.values);
    }

    @Override
    public CompletableFuture<Void> deleteEntity(Class<?> api, String id, CallOptions options) {
        return this.runners.apply(entityKey(api, id, options))
            .delete(Objects.requireNonNullElse(options.timeout(), DEFAULT_CALL_TIMEOUT))
            .thenRun(() -> {
            });
    }

    private ChildKey entityKey(Class<?> api, String id, CallOptions options) {
        String type = options.entityType();
        return EntityKeys.of((type != null) ? type : this.types.apply(api), id);
    }

}
