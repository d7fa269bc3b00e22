package io.processhub.internal.execution.mailbox;

import java.lang.reflect.Type;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.internal.execution.type.ChildClient;
import org.jspecify.annotations.Nullable;

/**
 * A call that the hub executes itself, in order with the child's other calls. It travels
 * under a method ID that no Java method can have.
 */
public enum HubCommand {

    /**
     * Does nothing, and so only activates an entity. With the argument {@code true}, the
     * entity's range may queue the activation.
     */
    ACTIVATE("#activate"),

    /** Makes a child read its stored messages. */
    DELIVER("#deliver"),

    /** Replaces an entity's state, or deletes it after its retention. */
    MAINTAIN("#maintain"),

    DELETE("#delete"),

    /** Passes a state to {@link io.processhub.Handover#merge}. */
    MERGE("#merge");

    private static final Map<String, HubCommand> BY_ID = Stream.of(values())
        .collect(Collectors.toUnmodifiableMap((command) -> command.id, (command) -> command));

    private final String id;

    HubCommand(String id) {
        this.id = id;
    }

    /** Return the command with a method ID, or {@code null} for a method of the child. */
    public static @Nullable HubCommand of(String method) {
        return BY_ID.get(method);
    }

    public ChildClient.Signature signature(Type reply, Type... parameters) {
        return new ChildClient.Signature(this.id, parameters, reply);
    }

}
