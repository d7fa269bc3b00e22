package io.processhub.internal.member.hub;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.processhub.CallOptions;
import io.processhub.ChildCallException;
import io.processhub.ChildKey;
import io.processhub.ChildProgress;
import io.processhub.ErasureResult;
import io.processhub.ErasureSelector;
import io.processhub.HubMessage;
import io.processhub.MemberId;
import io.processhub.MessagePause;
import io.processhub.MessageSelector;
import io.processhub.ProcessHubOperations;
import io.processhub.StateWatch;
import io.processhub.StoredEntities;
import io.processhub.internal.Hub;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.execution.call.HubCalls;
import io.processhub.internal.execution.mailbox.HubCommand;
import io.processhub.internal.execution.query.TypedEntities;
import io.processhub.internal.execution.transaction.CurrentWork;
import io.processhub.internal.execution.type.ChildClient;
import io.processhub.internal.execution.type.ChildMethods;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.feature.message.DueMessages;
import io.processhub.internal.feature.message.PauseSet;
import io.processhub.internal.member.view.WorkerView;
import io.processhub.internal.support.context.Requester;
import io.processhub.internal.support.text.Suggestion;
import io.processhub.internal.support.thread.EventLoops;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.support.AopUtils;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Creates client proxies and sends calls to children. Each call looks up the current
 * {@link HubRun}, so that a proxy keeps working after the hub is stopped and started
 * again.
 */
final class CallProxies implements Hub.Calls {

    private static final ChildClient.Signature DELETE = HubCommand.DELETE.signature(void.class);

    private final LocalHub hub;

    private final ChildTypes types;

    CallProxies(LocalHub hub, ChildTypes types) {
        this.hub = hub;
        this.types = types;
    }

    @Override
    public <R extends @Nullable Object> CompletableFuture<R> ask(ChildKey key, Object message, Class<R> reply,
            Duration timeout) {
        this.hub.order().awaitTurn(key, timeout);
        return this.hub.run().calls().ask(key, message, reply, timeout);
    }

    @Override
    public <R extends @Nullable Object> Map<MemberId, CompletableFuture<R>> askAll(ChildKey key, Object message,
            Class<R> reply, Duration timeout) {
        this.hub.order().awaitTurn(key, timeout);
        return this.hub.run().calls().askAll(key, message, reply, timeout);
    }

    @Override
    public <T> T client(Class<T> api, ChildKey key, @Nullable Duration timeout) {
        return clientWithOptions(api, key,
                (timeout != null) ? CallOptions.defaults().withTimeout(timeout) : CallOptions.defaults());
    }

    @Override
    public <T> T clientWithOptions(Class<T> api, ChildKey key, CallOptions options) {
        return ChildClient.of(api, key, options, (child, method, args, timeout) -> {
            this.hub.order().awaitTurn(child, timeout);
            return call(child, method, args, timeout, options.idempotencyKey());
        }, this.types.json());
    }

    @Override
    public <T> T entity(Class<T> api, String id, CallOptions options) {
        return whenTypesAreKnown(api, () -> clientWithOptions(api, entityKey(api, id, options), options));
    }

    /**
     * Create an object now or, if this member only calls and has met no worker yet, when
     * it is used. A constructor can then request it.
     */
    private <T> T whenTypesAreKnown(Class<T> api, Supplier<T> factory) {
        if (!awaitsWorker()) {
            return factory.get();
        }
        SingletonSupplier<T> target = SingletonSupplier.of(factory);
        return api.cast(Proxy.newProxyInstance(api.getClassLoader(), new Class<?>[] { api }, (proxy, method, args) -> {
            if (ReflectionUtils.isObjectMethod(method)) {
                return ReflectionUtils.isEqualsMethod(method) ? proxy == args[0] : method.invoke(target);
            }
            return AopUtils.invokeJoinpointUsingReflection(target.obtain(), method, args);
        }));
    }

    private boolean awaitsWorker() {
        return this.hub.run().view() instanceof WorkerView workers && !workers.hasMetWorker();
    }

    /**
     * Return the workers' types that implement an interface, if this member only calls.
     */
    private List<String> workerTypes(Class<?> api, boolean entities) {
        if (awaitsWorker()) {
            throw new ChildCallException(ChildKey.of(api.getName()), ChildCallException.Reason.NO_QUORUM,
                    "The child type cannot be looked up, because " + WorkerView.NO_WORKER + ". Retry later.", null,
                    false, false);
        }
        return (this.hub.run().view() instanceof WorkerView workers) ? workers.typesOf(api, entities) : List.of();
    }

    @Override
    public CompletableFuture<Void> deleteEntity(Class<?> api, String id, CallOptions options) {
        ChildKey key = entityKey(api, id, options);
        if (CurrentWork.deleteEntity(this.hub.id(), key)) {
            return CompletableFuture.allOf();
        }
        Duration timeout = Objects.requireNonNullElse(options.timeout(), ChildClient.TIMEOUT);
        DueMessages messages = cannotReceiveMessages(EntityKeys.type(key)) ? null
                : this.hub.run().childRuntime().sender().dueMessagesTo(key);
        if (messages == null) {
            return this.hub.order()
                .delete(key, null, timeout, () -> withoutResult(call(key, DELETE, new Object[0], timeout, null)));
        }
        CompletableFuture<Void> sent = new CompletableFuture<>();
        return this.hub.order()
            .delete(key, sent, timeout, () -> withoutResult(
                    callsTo(key).callAfter(() -> messages.handled(timeout), sent, key, DELETE, timeout)));
    }

    private static CompletableFuture<Void> withoutResult(CompletableFuture<?> call) {
        return call.thenAccept((_) -> {
        });
    }

    @Override
    public CompletableFuture<ErasureResult> erase(ErasureSelector selector) {
        return this.hub.erase(selector);
    }

    @Override
    @SuppressWarnings("unchecked")
    public <S> StoredEntities<S> entities(Class<?> api, Class<S> stateType) {
        return whenTypesAreKnown(StoredEntities.class,
                () -> entities(EntityKeys.type(entityKey(api, "any", CallOptions.defaults())), stateType));
    }

    @Override
    public <S> StoredEntities<S> entities(String type, Class<S> stateType) {
        if (!this.hub.isEntityType(type) && (this.types.names().contains(type) || !isKnownElsewhere(type))) {
            throw new IllegalArgumentException("This hub has no entity type '" + type + "'.");
        }
        return new TypedEntities<>(this.hub.states(), this.hub.watches(), type, stateType);
    }

    @Override
    public <S> StateWatch watch(String id, Class<S> stateType, StateWatch.Listener<S> listener) {
        return this.hub.watches().watch(ChildKey.of(id), stateType, listener);
    }

    @Override
    public <P> StateWatch watchProgress(@Nullable Class<?> api, String id, Class<P> valueType,
            StateWatch.Listener<ChildProgress<P>> listener) {
        ChildKey key = (api != null) ? entityKey(api, id, CallOptions.defaults()) : ChildKey.of(id);
        StateWatch watch = this.hub.watches().progress().watch(key, valueType, this.types.json(), listener);
        this.hub.run().childAccess().notifications().flush();
        if (EventLoops.mayBlock()) {
            // Work that another member starts could still overtake the subscription.
            this.hub.watches().progress().read(key);
        }
        return watch;
    }

    @Override
    public String send(HubMessage message) {
        return this.hub.run().childRuntime().sender().send(message, this::receiver);
    }

    @Override
    public void cancelMessage(@Nullable Class<?> api, String id, String name) {
        cancelMessage(api, id, name, false);
    }

    @Override
    public void cancelMessage(@Nullable Class<?> api, String id, String name, boolean interrupt) {
        this.hub.run()
            .childRuntime()
            .sender()
            .cancel((api != null) ? entityKey(api, id, CallOptions.defaults()) : ChildKey.of(id), name, interrupt);
    }

    @Override
    public MessagePause pauseMessages(MessageSelector messages, @Nullable Duration duration) {
        EventLoops.warnIfBlocked(ProcessHubOperations.class, "pauseMessages");
        String type = messages.type();
        if (type != null && !this.types.names().contains(type) && !isKnownElsewhere(type)) {
            throw new IllegalArgumentException("type: " + type + " (expected: a child type that some member has)"
                    + Suggestion.didYouMean(type, this.types.names()));
        }
        String by = Requester.current()
            .map(Requester::name)
            .orElseGet(() -> "the application on " + this.hub.localMember().name());
        MessagePause pause = this.hub.messages()
            .pauses()
            .pause(messages, duration, by, Requester.current().map(Requester::operator).isPresent()
                    ? PauseSet.Source.OPERATOR : PauseSet.Source.APPLICATION);
        this.hub
            .logRequest("pause the messages of " + messages + ((duration != null) ? " until " + pause.until() : ""));
        return pause;
    }

    @Override
    public boolean resumeMessages(MessageSelector messages) {
        EventLoops.warnIfBlocked(ProcessHubOperations.class, "resumeMessages");
        boolean resumed = this.hub.messages().pauses().resume(messages);
        if (resumed) {
            this.hub.logRequest("resume the messages of " + messages);
        }
        return resumed;
    }

    @Override
    public List<MessagePause> messagePauses() {
        EventLoops.warnIfBlocked(ProcessHubOperations.class, "messagePauses");
        return this.hub.messages().pauses().read().list();
    }

    /**
     * Return the receiver of a message, unless this member can tell that it would never
     * be delivered.
     */
    private ChildKey receiver(HubMessage.Target<?> target, String method) {
        ChildKey key = target.entity() ? entityKey(target.api(), target.id(), CallOptions.defaults())
                : ChildKey.of(target.id());
        Optional<String> known = EntityKeys.isEntity(key) ? Optional.of(EntityKeys.type(key))
                : this.hub.inspector().placementOf(key).map((row) -> row.spec().type());
        // A child that does not exist yet may be started before the message is given up.
        List<String> candidates = known.map(List::of)
            .orElseGet(
                    () -> this.types.names()
                        .stream()
                        .filter((type) -> this.types.idleTimeout(type) == null && target.api()
                            .isAssignableFrom(Objects.requireNonNullElse(this.types.beanType(type), ResolvableType.NONE)
                                .toClass()))
                        .toList());
        String obstacle = "no such child exists, and no child type implements " + target.api().getName();
        for (String type : candidates.isEmpty() ? workerTypes(target.api(), false) : candidates) {
            obstacle = obstacle(type, method);
            if (obstacle == null) {
                return key;
            }
        }
        throw new IllegalArgumentException("The message cannot be sent to '" + key + "', because " + obstacle + ".");
    }

    private @Nullable String obstacle(String type, String method) {
        ResolvableType bean = this.types.beanType(type);
        if (bean == null) {
            return isKnownElsewhere(type) ? null : "no member has the type '" + type + "'";
        }
        if (cannotReceiveMessages(type)) {
            return "the state of type '" + type
                    + "' cannot be committed together with a message. Make the type durable, and give it a State if it implements Handover or AlarmListener";
        }
        return (bean.toClass().isInterface() || ChildMethods.of(bean).find(method) != null) ? null
                : ChildMethods.of(bean).missing(method);
    }

    /**
     * Return whether a local type has a state that cannot be committed with a message.
     */
    private boolean cannotReceiveMessages(String type) {
        return this.types.beanType(type) != null && ((this.types.stateType(type) != null) ? !this.types.isDurable(type)
                : this.types.surelyHasState(type));
    }

    private CompletableFuture<@Nullable Object> call(ChildKey key, ChildClient.Signature method,
            @Nullable Object[] args, Duration timeout, @Nullable String idempotencyKey) {
        return callsTo(key).call(key, method, args, timeout, idempotencyKey);
    }

    private HubCalls callsTo(ChildKey key) {
        HubRun run = this.hub.run();
        if (EntityKeys.isEntity(key)) {
            // Start accepting children now. An ApplicationRunner that calls an entity
            // would otherwise wait for the application to become ready, which needs that
            // runner to return.
            run.participation().takeChildren();
        }
        return run.calls();
    }

    private ChildKey entityKey(Class<?> api, String id, CallOptions options) {
        List<String> local = this.types.entityTypes(api);
        String type = options.entityType();
        if (type == null && local.isEmpty()) {
            local = workerTypes(api, true);
        }
        if (type == null && local.size() != 1) {
            throw new IllegalArgumentException(local.isEmpty()
                    ? "No entity type implements " + api.getName() + ". Annotate its class with @HubEntity."
                            + " If only other members have the class, set processhub.cluster.call-only on this one."
                    : "The entity types " + local + " all implement " + api.getName()
                            + ". Select one with CallOptions.withEntityType.");
        }
        if (type != null && !local.contains(type) && (this.types.names().contains(type) || !isKnownElsewhere(type))) {
            throw new IllegalArgumentException("This hub has no entity type '" + type + "' that implements "
                    + api.getName() + ". Pass the name of such a type to CallOptions.withEntityType; its class"
                    + " needs @HubEntity.");
        }
        return EntityKeys.of((type != null) ? type : local.getFirst(), id);
    }

    private boolean isKnownElsewhere(String type) {
        return !type.isBlank() && !type.contains("/") && (awaitsWorker()
                || workerTypes(Object.class, true).contains(type) || workerTypes(Object.class, false).contains(type)
                || this.hub.members().stream().anyMatch((member) -> member.application().types().contains(type)));
    }

}
