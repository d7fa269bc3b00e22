package io.processhub.internal.message;

import java.util.List;

import io.processhub.internal.store.MessageStore;
import io.processhub.internal.store.MessageStore.Due;

/**
 * The pages of a sweep that has found only paused messages. Until the rules or a page
 * change, another sweep would find the same.
 *
 * @param rules what decides whether a message is paused
 */
record PausedBacklog(Object rules, List<Page> pages) {

    /**
     * One page of the sweep.
     *
     * @param checksum see {@link MessageStore#checksumOfDue}
     */
    record Page(Due after, int size, long checksum) {
    }

    void add(Due after, List<Due> due) {
        this.pages
            .add(new Page(after, due.size(), due.stream().mapToLong((one) -> one.readyAt() + one.sequence()).sum()));
    }

    int messages() {
        return this.pages.stream().mapToInt(Page::size).sum();
    }

}
