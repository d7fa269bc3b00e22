package io.processhub.internal.spring.actuate;

import java.util.List;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.processhub.ChildEnding;
import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.HubNotRunningException;
import io.processhub.MemberId;
import io.processhub.ProcessHubException;
import org.jspecify.annotations.Nullable;

/**
 * The endpoint's description of how a child ended.
 *
 * @param at the time, in ISO-8601 format
 * @see ChildEnding
 */
@JsonInclude(JsonInclude.Include.ALWAYS)
public record EndedChild(String id, String type, ChildEnding.Outcome outcome, @Nullable String error,
        @Nullable String by, String at, @Nullable String member) {

    private static EndedChild of(ChildEnding ending) {
        MemberId member = ending.member();
        return new EndedChild(ending.key().value(), ending.type(), ending.outcome(), ending.error(), ending.by(),
                ending.at().toString(), (member != null) ? member.value() : null);
    }

    EndedChild sanitize(SanitizedValues values) {
        return new EndedChild(this.id, this.type, this.outcome, values.error(this.error, null), this.by, this.at,
                this.member);
    }

    /** Return how a child ended, or reject the request if that is unknown. */
    public static EndedChild find(OperatedHub hub, ChildKey key, SanitizedValues values) {
        List<String> silent = hub.silentHolders(List.of(key));
        if (!silent.isEmpty()) {
            throw new RejectedRequestException(RejectedRequestException.UNAVAILABLE, "It is unknown whether child '"
                    + key + "' has ended, because " + String.join(", ", silent) + " does not respond.");
        }
        return HubActions.await(hub.hub().ended(key))
            .map((ending) -> of(ending).sanitize(values))
            .orElseThrow(() -> RejectedRequestException
                .notFound((hub.storedEntity(key) != null || ChildPage.findLive(hub, key).isPresent())
                        ? "child '" + key + "' has not ended"
                        : "no child '" + key + "' is known to have ended; endings are retained for ten minutes"));
    }

    /**
     * Return the rejection of a request for a child that is not in the registry. It
     * describes how the child ended, if that is known.
     * @throws HubNotRunningException if this member cannot know whether the child exists
     */
    public static RejectedRequestException notFound(OperatedHub hub, ChildKey key) {
        ChildEnding ending = lookUp(hub, key);
        if (hub.storedEntity(key) != null) {
            return RejectedRequestException.conflict(
                    "entity '" + key + "' is passivated, so it has no instance to act on. The next call activates it.");
        }
        return (ending == null) ? RejectedRequestException.notFound(new ChildError.NotFound(key).message())
                : new RejectedRequestException("child '" + key + "' has ended: " + ending.description(), of(ending));
    }

    private static @Nullable ChildEnding lookUp(OperatedHub hub, ChildKey key) {
        try {
            return HubActions.await(hub.hub().ended(key)).orElse(null);
        }
        catch (HubNotRunningException ex) {
            // The child may exist, although this member's view does not show it.
            throw ex;
        }
        catch (ProcessHubException ex) {
            // The ending only adds detail, so the response stays 404 without it.
            return null;
        }
    }

}
