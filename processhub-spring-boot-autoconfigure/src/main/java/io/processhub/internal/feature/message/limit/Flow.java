package io.processhub.internal.feature.message.limit;

import io.processhub.internal.storage.store.Lane;

/**
 * The messages of one receiver type in one lane. A lane can have several types, because a
 * child may be started, or change its type, after a message has been sent to it.
 */
public record Flow(String type, Lane lane) {
}
