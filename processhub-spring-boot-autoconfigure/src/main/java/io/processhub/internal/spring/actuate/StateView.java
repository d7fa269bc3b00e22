package io.processhub.internal.spring.actuate;

import java.time.Instant;
import java.util.concurrent.CompletionException;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.storage.store.EntityCatalog;
import io.processhub.internal.storage.store.StateEnvelope;
import io.processhub.internal.support.logging.FailureText;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.OperationResponseBody;

/**
 * The stored state of a child. Unlike arguments, a state is withheld completely if values
 * may not be shown, because the keys of its maps are often data.
 *
 * @param bytes the size of the serialized state
 * @param json the sanitized state as indented JSON text, if its status is {@code SHOWN}
 * @param alarm the time of the child's alarm, if it has one
 */
public record StateView(String id, Status status, int bytes, @Nullable String json,
        @Nullable Instant alarm) implements OperationResponseBody {

    /** Whether the state is shown, or why it is not. */
    public enum Status {

        SHOWN, NONE, HIDDEN, TOO_LARGE, NOT_JSON

    }

    public static StateView of(OperatedHub hub, ChildKey key, SanitizedValues values) {
        String id = key.value();
        EntityCatalog.Listed entity = hub.storedEntity(key);
        if (entity != null) {
            return of(id, StateEnvelope.of(entity.state(), entity.alarm()), values);
        }
        ChildRecord row = ChildPage.find(hub, key).orElseThrow(() -> EndedChild.notFound(hub, key));
        try {
            return of(id, StateEnvelope.decode(hub.hub().inspector().storedState(row).join()), values);
        }
        catch (CompletionException ex) {
            throw new RejectedRequestException(RejectedRequestException.UNAVAILABLE,
                    "child '" + id + "': its stored state could not be read: "
                            + FailureText.of((ex.getCause() != null) ? ex.getCause() : ex));
        }
    }

    static StateView of(String id, StateEnvelope stored, SanitizedValues values) {
        byte[] state = stored.state();
        SanitizedJson shown = SanitizedJson.of("state", state, values);
        return new StateView(id, shown.status(), (state != null) ? state.length : 0, shown.text(), stored.alarm());
    }

}
