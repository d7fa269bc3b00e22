package io.processhub.sample;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.processhub.deployed.TenantInstance;
import io.processhub.sample.TenantLoad.Result;
import io.processhub.support.Timings;

/**
 * The effect of a disturbance on the tenants and their callers.
 *
 * @param title the name of the disturbance
 * @param span the time from the disturbance until the cluster was stable again
 * @param calls the calls that were sent during the span
 * @param activity the tenants' reports during the span, and the last one before it
 * @param recovered whether the cluster became stable again
 */
record Outcome(String title, Verdict.Span span, List<Result> calls, Calls activity, boolean recovered) {

    static final Set<String> TENANTS = IntStream.range(0, TenantInstance.TENANTS)
        .mapToObj((i) -> "tenant-" + i)
        .collect(Collectors.toUnmodifiableSet());

    Verdict verdict() {
        return verdict(TENANTS);
    }

    Verdict verdict(Set<String> tenants) {
        return Verdict.of(this.activity, tenants, TenantInstance.INTERVAL, this.span);
    }

    List<Result> failures() {
        return this.calls.stream().filter((call) -> call.failure().isPresent()).toList();
    }

    /**
     * Return the member of each start that followed an incarnation on the same member.
     */
    List<String> restartsInPlace() {
        List<String> members = new ArrayList<>();
        this.activity.byChild().values().forEach((reports) -> {
            Set<List<Object>> known = new HashSet<>();
            String previous = "";
            for (Target.Call report : reports) {
                if (report.nanos() <= this.span.end()
                        && known.add(List.of(report.member(), report.epoch(), report.incarnation()))) {
                    if (report.member().equals(previous) && report.nanos() > this.span.begin()) {
                        members.add(previous);
                    }
                    previous = report.member();
                }
            }
        });
        return members;
    }

    /** Return the time from a fault until every tenant had run on a surviving member. */
    Duration takeover(long fault, Set<String> lostMembers) {
        Calls later = this.activity.after(fault);
        return Duration.ofNanos(TENANTS.stream()
            .mapToLong((tenant) -> later.byChild()
                .getOrDefault(tenant, List.of())
                .stream()
                .filter((report) -> !lostMembers.contains(report.member()))
                .mapToLong((report) -> report.nanos() - fault)
                .findFirst()
                .orElse(Long.MAX_VALUE))
            .max()
            .orElseThrow());
    }

    /** Return the time from a fault until a tenant of the lost member ran elsewhere. */
    Duration firstTakeover(long fault, String lostMember) {
        return Duration.ofNanos(this.activity.byChild()
            .values()
            .stream()
            .flatMap((reports) -> reports.stream().dropWhile((report) -> !report.member().equals(lostMember)))
            .filter((report) -> report.nanos() > fault && !report.member().equals(lostMember))
            .mapToLong((report) -> report.nanos() - fault)
            .min()
            .orElseThrow());
    }

    Duration slowestCall() {
        return Duration.ofMillis(this.calls.stream().mapToLong(Result::millis).max().orElse(0));
    }

    /** Report whether the default timeout would have been enough for every call. */
    void reportSlowestCall() {
        Timings.report(this.title + ": slowest call", slowestCall(), TenantLoad.DEFAULT_TIMEOUT);
    }

    @Override
    public String toString() {
        Verdict verdict = verdict();
        return "%s: %d calls, %d failed, slowest %d ms; %d starts, %d of them in place; longest gap %d ms; %d overlaps; %s after %d s%s"
            .formatted(this.title, this.calls.size(), failures().size(), slowestCall().toMillis(),
                    verdict.starts().size(), restartsInPlace().size(), verdict.gap(), verdict.overlaps().size(),
                    this.recovered ? "stable" : "NOT STABLE",
                    Duration.ofNanos(this.span.end() - this.span.begin()).toSeconds(), causes());
    }

    /** Describe the first eight kinds of failure, each with its first occurrence. */
    private String causes() {
        Map<String, List<Result>> kinds = failures().stream()
            .collect(Collectors.groupingBy(
                    (call) -> call.failure().orElseThrow().replaceAll("\\p{XDigit}*\\d\\p{XDigit}*", ""),
                    LinkedHashMap::new, Collectors.toList()));
        return kinds.values().stream().limit(8).map((same) -> {
            Result first = same.getFirst();
            return "; %d x [at %.1f s through instance %d: %.240s]".formatted(same.size(),
                    (first.nanos() - this.span.begin()) / 1e9, first.place(),
                    first.failure().orElseThrow().replace('\n', ' '));
        }).collect(Collectors.joining());
    }

}
