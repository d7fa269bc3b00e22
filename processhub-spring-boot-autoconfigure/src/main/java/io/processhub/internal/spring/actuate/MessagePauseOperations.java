package io.processhub.internal.spring.actuate;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

import io.processhub.MessagePause;
import io.processhub.MessageSelector;
import io.processhub.ProcessHubOperations;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.boot.convert.DurationStyle;

/** Lists, sets and ends the pauses of a hub's messages for an operator. */
public final class MessagePauseOperations {

    /** Receivers can postpone very many groups. */
    private static final int MAX_LISTED = 1000;

    private final OperatedHub hub;

    public MessagePauseOperations(OperatedHub hub) {
        this.hub = hub;
    }

    /**
     * The first pauses, those of whole types and limits before those of groups, and how
     * many there are.
     */
    public record Page(List<Row> pauses, int count) implements OperationResponseBody {
    }

    /** One pause. */
    public record Row(@Nullable String type, @Nullable String limit, @Nullable String group, String by, Instant since,
            @Nullable Instant until) implements OperationResponseBody {
    }

    static Row rowOf(MessagePause pause) {
        MessageSelector messages = pause.messages();
        return new Row(messages.type(), messages.limit(), messages.group(), pause.by(), pause.since(), pause.until());
    }

    /** List all pauses, or those that can apply to a group. */
    public Page list(@Nullable String group) {
        List<MessagePause> pauses = MessageOperations.guarded(this.hub.operations()::messagePauses)
            .stream()
            .filter((pause) -> group == null || pause.messages().group() == null
                    || group.equals(pause.messages().group()))
            .toList();
        return new Page(pauses.stream()
            .sorted(Comparator.comparing((pause) -> pause.messages().group() != null))
            .limit(MAX_LISTED)
            .map(MessagePauseOperations::rowOf)
            .toList(), pauses.size());
    }

    public Row pause(MessageSelector messages, @Nullable String duration) {
        ProcessHubOperations operations = this.hub.operations();
        return rowOf(MessageOperations.guarded(() -> (duration != null)
                ? operations.pauseMessages(messages, parse(duration)) : operations.pauseMessages(messages)));
    }

    /** A number without a unit would mean milliseconds, and so end the pause at once. */
    private static Duration parse(String duration) {
        IllegalArgumentException invalid = Query.invalid("duration", duration,
                "a number and a unit, such as 90s, 30m or 2h", "");
        if (duration.strip().matches("[+-]?\\d*")) {
            throw invalid;
        }
        try {
            return DurationStyle.detectAndParse(duration.strip());
        }
        catch (IllegalArgumentException ex) {
            throw invalid;
        }
    }

    public Object resume(MessageSelector messages) {
        if (!MessageOperations.guarded(() -> this.hub.operations().resumeMessages(messages))) {
            throw RejectedRequestException.notFound("The messages of " + messages
                    + " have no pause of their own. See message-pauses for the current ones.");
        }
        return Map.of("resumed", messages.toString());
    }

}
