package io.processhub.internal.feature.message;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.internal.storage.store.MessageStore.Due;

/**
 * The pages of a sweep that has found only paused messages. Until the rules or a page
 * change, another sweep would find the same.
 *
 * @param rules what decides whether a message is paused
 */
record PausedBacklog(Object rules, List<Page> pages) {

    PausedBacklog with(Page next) {
        return new PausedBacklog(this.rules, Stream.concat(this.pages.stream(), Stream.of(next)).toList());
    }

    /**
     * One page of the sweep.
     *
     * @param checksum see {@link MessageStore#checksumOfDue}
     * @param types the types of its receivers that can be stopped or replaced
     */
    record Page(Due after, int size, long checksum, Map<ChildKey, String> types) {
    }

}
