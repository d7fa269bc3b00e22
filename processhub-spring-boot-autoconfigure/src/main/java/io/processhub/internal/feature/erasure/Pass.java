package io.processhub.internal.feature.erasure;

import org.jspecify.annotations.Nullable;

/** What one pass of an erasure has found. Used by one thread. */
final class Pass {

    private long found;

    private @Nullable Throwable failure;

    /** Record selected data, whether or not it could be removed. */
    void add(int count) {
        this.found += count;
    }

    long found() {
        return this.found;
    }

    void failed(Throwable cause) {
        this.failure = cause;
    }

    @Nullable Throwable failure() {
        return this.failure;
    }

    boolean isClean() {
        return this.found == 0 && this.failure == null;
    }

}
