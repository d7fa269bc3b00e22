package io.processhub.internal.execution.query;

import java.util.HashMap;
import java.util.Map;

import io.processhub.ChildProgress;
import io.processhub.internal.core.protocol.ProgressExchange.Report;

/**
 * The work of one child that has disappeared with its node. It may return, unless another
 * execution of its method has replaced it. Not thread-safe.
 */
final class LostWork {

    /** The method of each lost work. */
    private final Map<String, String> methods = new HashMap<>();

    private final Map<String, String> successors = new HashMap<>();

    void add(Report report) {
        this.methods.put(report.workId(), report.method());
        ended(report.lost());
    }

    /** Record an end. After a partition, the successor can be the copy that stops. */
    void ended(Report report) {
        if (report.status() == ChildProgress.Status.LOST) {
            this.successors.values().removeIf(report.workId()::equals);
        }
    }

    /** Record work that is not known as running, and return whether to report it. */
    boolean admit(Report report) {
        if (report.status() == ChildProgress.Status.LOST || this.successors.containsKey(report.workId())) {
            return false;
        }
        if (this.methods.remove(report.workId()) == null) {
            replaceWith(report);
        }
        return true;
    }

    void replaceWith(Report successor) {
        this.methods.forEach((work, method) -> {
            if (method.equals(successor.method())) {
                this.successors.putIfAbsent(work, successor.workId());
            }
        });
    }

}
