package io.processhub.internal.core.takeover;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.internal.core.membership.LocalMember;

/** Queues children for another check after a delay, each at most once at a time. */
public final class Rechecks {

    private final LocalMember member;

    private final Set<ChildKey> scheduled = new HashSet<>();

    public Rechecks(LocalMember member) {
        this.member = member;
    }

    void schedule(List<ChildKey> keys, Duration delay) {
        List<ChildKey> added = keys.stream().filter(this.scheduled::add).toList();
        if (!added.isEmpty()) {
            this.member.later(delay, () -> {
                added.forEach(this.scheduled::remove);
                this.member.work().soon(added);
            });
        }
    }

}
