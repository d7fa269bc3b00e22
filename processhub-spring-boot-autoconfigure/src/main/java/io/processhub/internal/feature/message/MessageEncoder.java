package io.processhub.internal.feature.message;

import java.lang.reflect.Array;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;

import io.processhub.ChildKey;
import io.processhub.HubMessage;
import io.processhub.internal.execution.type.ChildMethods;
import io.processhub.internal.execution.type.KotlinMethods;
import io.processhub.internal.storage.store.Lane;
import io.processhub.internal.storage.store.StoredGroup;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.storage.store.StoredMessage.Invocation;
import io.processhub.internal.storage.store.StoredOrigin;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.text.TextDigest;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/**
 * Converts a {@link HubMessage} to its stored form.
 */
public final class MessageEncoder {

    private static final Instant LATEST = Instant.parse("9999-12-31T23:59:59Z");

    static final Type CONTEXT = ResolvableType.forClassWithGenerics(Map.class, String.class, String.class).getType();

    /**
     * The entries of the stored context that have the options. Stored rows may lack them.
     */
    private static final String GROUP = StoredGroup.ENTRY;

    private static final String PRIORITY = "message-priority";

    /** The entry that has the sender's node, whose release may be newer. */
    static final String NODE = "message-node";

    private final ValueJson json;

    private final long maxSize;

    private final BiFunction<HubMessage.Target<?>, String, ChildKey> receivers;

    private final BiFunction<ChildKey, String, String> slots;

    /**
     * Create an instance.
     * @param receivers returns the receiver of a target and a method ID, or rejects them
     * @param slots returns the slot of a receiver's named message
     */
    public MessageEncoder(ValueJson json, long maxSize, BiFunction<HubMessage.Target<?>, String, ChildKey> receivers,
            BiFunction<ChildKey, String, String> slots) {
        this.json = json;
        this.maxSize = maxSize;
        this.receivers = receivers;
        this.slots = slots;
    }

    private record Recorded(Method method, @Nullable Object[] args) {
    }

    /** Encode a message, given the entries to propagate with its call. */
    public StoredMessage encode(HubMessage message, String sender, Instant now,
            Function<Invocation, Map<String, String>> context) {
        Instant due = message.dueAt(now);
        if (due.isAfter(LATEST)) {
            throw new IllegalArgumentException("message time: " + due + " (expected: at most the year 9999)");
        }
        Invocation call = record(message.target());
        HubMessage compensation = message.compensation();
        String name = message.name();
        String id = UUID.randomUUID().toString();
        long dueAt = due.isAfter(now) ? due.toEpochMilli() : 0;
        Map<String, String> entries = new HashMap<>(context.apply(call));
        Optional.ofNullable(message.group()).ifPresent((group) -> entries.put(GROUP, group));
        if (message.priority() != HubMessage.Priority.NORMAL) {
            entries.put(PRIORITY, message.priority().name());
        }
        return new StoredMessage((name != null) ? this.slots.apply(ChildKey.of(call.receiver()), name) : id, id, sender,
                call,
                (compensation != null) ? ValueJson.PLAIN.write(record(compensation.target()), Invocation.class) : null,
                ValueJson.PLAIN.write(entries, CONTEXT), now.toEpochMilli(), dueAt, StoredMessage.Status.PENDING, 0,
                null);
    }

    private <T> Invocation record(HubMessage.Target<T> target) {
        Class<T> api = target.api();
        List<Recorded> calls = new ArrayList<>();
        T recorder = api
            .cast(Proxy.newProxyInstance(api.getClassLoader(), new Class<?>[] { api }, (_, method, args) -> {
                calls.add(new Recorded(method,
                        (args != null) ? Arrays.copyOf(args, KotlinMethods.parameterCount(method)) : new Object[0]));
                return (method.getReturnType() == void.class) ? null
                        : Array.get(Array.newInstance(method.getReturnType(), 1), 0);
            }));
        try {
            target.call().invoke(recorder);
        }
        catch (Exception ex) {
            ReflectionUtils.rethrowRuntimeException(ex);
        }
        if (calls.size() != 1) {
            throw new IllegalArgumentException("The message invokes " + calls.size() + " methods of " + api.getName()
                    + " (expected: exactly one)");
        }
        Method method = calls.getFirst().method();
        String id = ChildMethods.id(api, method);
        String problem = KotlinMethods.findProblem(method);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
        if (ChildMethods.isAsync(method)) {
            throw new IllegalArgumentException("A message cannot invoke " + id
                    + ", because the work of a future is outside the call's transaction. Use a method that returns a value or void.");
        }
        return new Invocation(this.receivers.apply(target, id).value(), id, arguments(calls.getFirst().args(),
                ChildMethods.parameters(method, ResolvableType.forClass(api).as(method.getDeclaringClass()))));
    }

    private String arguments(@Nullable Object[] args, Type[] types) {
        try {
            String text = this.json.writeAllStored(args, types);
            int size = text.getBytes(StandardCharsets.UTF_8).length;
            if (size > this.maxSize) {
                throw new IllegalArgumentException("The arguments of the message are too large: " + size
                        + " bytes (expected: at most " + this.maxSize + ", which is processhub.messages.max-size)");
            }
            this.json.readAll(text, types, (_, _) -> true);
            return text;
        }
        catch (JacksonException ex) {
            throw new IllegalArgumentException(
                    "The arguments of the message cannot be stored as JSON: " + ex.getOriginalMessage(), ex);
        }
    }

    /** Return the entries that the sender has propagated, in a new map. */
    public static Map<String, String> contextOf(StoredMessage message) {
        Map<String, String> context = new HashMap<>();
        ValueJson.PLAIN.tree(message.context()).forEachEntry((name, value) -> context.put(name, value.asString()));
        return context;
    }

    public static @Nullable String groupOf(StoredMessage message) {
        return option(message, GROUP);
    }

    /** Return the hash of a message's group, which is empty if it has none. */
    public static String groupKeyOf(StoredMessage message) {
        // The stored row of a compensation or a retried dead letter may lack its lane.
        return message.lane().equals(Lane.NONE) ? Lane.groupKey(groupOf(message)) : message.lane().groupKey();
    }

    public static HubMessage.Priority priorityOf(StoredMessage message) {
        String name = option(message, PRIORITY);
        return (name != null) ? HubMessage.Priority.valueOf(name) : HubMessage.Priority.NORMAL;
    }

    private static @Nullable String option(StoredMessage message, String name) {
        return message.context().contains(name) ? contextOf(message).get(name) : null;
    }

    /**
     * Return the message to send because another has failed, or {@code null} if there is
     * none.
     */
    public static @Nullable StoredMessage compensationOf(StoredMessage failed, String cause, long now) {
        if (failed.compensation() == null
                || !(ValueJson.PLAIN.read(failed.compensation(), Invocation.class) instanceof Invocation call)) {
            return null;
        }
        Map<String, String> context = contextOf(failed);
        context.put(StoredOrigin.FAILURE, cause);
        context.put(StoredOrigin.ENTRY, failed.sender());
        String id = TextDigest.of(failed.id()).toString();
        return new StoredMessage(id, id, failed.call().receiver(), call, null, ValueJson.PLAIN.write(context, CONTEXT),
                now, 0, StoredMessage.Status.PENDING, 0, null);
    }

}
