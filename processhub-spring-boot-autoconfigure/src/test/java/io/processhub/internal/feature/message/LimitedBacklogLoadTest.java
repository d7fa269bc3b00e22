package io.processhub.internal.feature.message;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import com.sun.management.OperatingSystemMXBean;
import io.processhub.HubMessage;
import io.processhub.MemberId;
import io.processhub.MessageSelector;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.support.LongRun;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import io.processhub.support.Timings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Puts very many messages behind a limit, on PostgreSQL. The test counts starts, rows and
 * bytes, and only prints the times.
 */
@Tag("messages")
@Tag("long")
class LimitedBacklogLoadTest {

    private static final int GROUPS = 10_000;

    private static final Duration WINDOW = Duration.ofSeconds(10);

    private static final MessageSelector PARTNER = MessageSelector.ofLimit("partner");

    private final TestDatabase database = TestDatabase.postgres();

    private final TestApplications cluster = TestApplications.withPreset(this.database.url(),
            Mailing.LIMIT + "types=mail", "processhub.durability.initialize-schema=always");

    private int stored;

    /**
     * The last figure leaves out the threads of the JVM itself, such as the compilers.
     */
    private record Cost(long rowsPerSecond, long heapMegabytes, double percentOfCore, double percentInJavaThreads) {
    }

    @AfterEach
    void close() {
        this.cluster.close();
        this.database.close();
        Mailing.reset();
    }

    /**
     * Copy the row of one message for other receivers and groups, because sending would
     * take many minutes.
     */
    private void store(ProcessHubTemplate hub, int count, String group) {
        String id = hub.send(Mailing.message("template", "TEXT").inGroup("TEXT").after(Duration.ofDays(1)));
        this.database.jdbc()
            .update("""
                    insert into PROCESSHUB_MESSAGE (slot, id, hub_id, sender, receiver, method, args, context, status, attempts, sent_at,
                        queue, ready_at, inbox, due_at, retry_at, poll_queue, poll_at)
                    select 'm' || n, 'm' || n, hub_id, sender, '@entity/mail/' || n, method, replace(args, 'TEXT', name),
                        replace(context, 'TEXT', name), status, 0, sent_at, queue, sent_at,
                        left(encode(sha256((length(hub_id) || ' ' || hub_id || '@entity/mail/' || n)::bytea), 'hex'), 32), 0, 0,
                        left(poll_queue, 16) || left(encode(sha256(('5 group' || name)::bytea), 'hex'), 16), sent_at * 32768 + n %% 32768
                    from PROCESSHUB_MESSAGE, (select n, %s as name from generate_series(?::int, ?::int) n) numbers where slot = ?"""
                .formatted(group), this.stored, this.stored + count - 1, id);
        this.database.jdbc().update("delete from PROCESSHUB_MESSAGE where slot = ?", id);
        this.stored += count;
    }

    @Test
    void tenantsShareTheRateWhereverTheirReceiversRun() {
        List<ProcessHubTemplate> hubs = this.cluster.startAll(3, Mailing.class, Mailing.LIMIT + "max-per-second=50");
        ProcessHubTemplate hub = hubs.getLast();
        store(hub, 100_000, "'campaign'");
        Mailing.awaitMore(300);
        // A message that waited for the campaign would time out, as that takes 2000 s.
        int most = 0;
        for (int i = 0; i < 10; i++) {
            boolean urgent = i % 2 == 0;
            int before = Mailing.startsBefore(hubs.get(i % 3), (message) -> urgent
                    ? message.inGroup("campaign").withPriority(HubMessage.Priority.HIGH) : message.inGroup("other"));
            most = Math.max(most, before);
        }
        Timings.report("A message overtakes a campaign of 100,000", most, 40, "starts");
        // The campaign runs everywhere, eight tenants on one member, and the last on
        // another.
        hub.pauseMessages(PARTNER);
        LocalHub local = this.cluster.context(hub).getBean(LocalHub.class);
        for (int tenant = 0; tenant < 9; tenant++) {
            String group = "tenant" + tenant;
            MemberId member = hubs.get((tenant < 8) ? 1 : 2).localMember().id();
            IntStream.iterate(0, (i) -> i + 1)
                .mapToObj((i) -> group + "-" + i)
                .filter((id) -> local.ownership()
                    .distribution()
                    .owners(List.of(EntityKeys.spec(EntityKeys.of("mail", id))), hub.members(), 1)
                    .values()
                    .stream()
                    .allMatch((owners) -> owners.getFirst().id().equals(member)))
                .limit(150)
                .forEach((id) -> hub.send(Mailing.message(id, group).inGroup(group)));
        }
        hub.resumeMessages(PARTNER);
        Mailing.awaitMore(100);
        int first = Mailing.requests.size();
        Mailing.awaitMore(1000);
        List<Mailing.Request> window = List.copyOf(Mailing.requests).subList(first, first + 1000);
        Map<String, Long> shares = window.stream()
            .collect(Collectors.groupingBy(Mailing.Request::text, TreeMap::new, Collectors.counting()));
        System.out.printf("%.1f starts per second: %s%n",
                999e9 / (window.getLast().nanos() - window.getFirst().nanos()), shares);
        assertThat(shares.values()).hasSize(10).allMatch((count) -> count >= 80 && count <= 120);
        assertThat(IntStream.range(50, 1000)
            .mapToLong((i) -> window.get(i).nanos() - window.get(i - 50).nanos())
            .min()
            .orElseThrow()).as("the shortest time of 51 starts").isGreaterThan(Duration.ofMillis(990).toNanos());
    }

    @Test
    void aMillionWaitingMessagesCostAsMuchAsTenThousand() throws InterruptedException {
        ProcessHubTemplate hub = this.cluster.startHub(Mailing.class, Mailing.LIMIT + "max-per-second=5");
        List<Cost> small = measureWith(hub, GROUPS);
        List<Cost> large = measureWith(hub, LongRun.size(80_000, 1_000_000));
        for (int i = 0; i < small.size(); i++) {
            assertThat(large.get(i).rowsPerSecond()).isBetween(1L, 2 * small.get(i).rowsPerSecond());
            assertThat(large.get(i).heapMegabytes()).isLessThanOrEqualTo(2 * small.get(i).heapMegabytes());
        }
        this.database.jdbc().execute("truncate PROCESSHUB_MESSAGE");
        measure("settling");
        measure("idle");
    }

    private List<Cost> measureWith(ProcessHubTemplate hub, int count) throws InterruptedException {
        hub.pauseMessages(PARTNER);
        store(hub, count - this.stored, "'tenant' || n % " + GROUPS);
        this.database.jdbc().execute("vacuum analyze PROCESSHUB_MESSAGE");
        // Each member reads a new row once.
        await().until(() -> measure("settling").rowsPerSecond() < 20_000);
        Cost paused = measure(count + " paused");
        hub.resumeMessages(PARTNER);
        Mailing.awaitMore(150);
        return List.of(paused, measure(count + " at 5 a second"));
    }

    private Cost measure(String state) throws InterruptedException {
        OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        LongSupplier rows = () -> this.database.jdbc()
            .queryForObject(
                    "select seq_tup_read + (select sum(idx_tup_read) from pg_stat_user_indexes i where i.relid = t.relid)"
                            + " from pg_stat_user_tables t where relname = 'processhub_message'",
                    Long.class);
        long rowsBefore = rows.getAsLong();
        long cpuBefore = system.getProcessCpuTime();
        Map<Long, Long> threadsBefore = threadTimes();
        Thread.sleep(WINDOW);
        double cpu = 100.0 * (system.getProcessCpuTime() - cpuBefore) / WINDOW.toNanos();
        long inThreads = threadTimes().entrySet()
            .stream()
            .mapToLong((thread) -> Math.max(0, thread.getValue() - threadsBefore.getOrDefault(thread.getKey(), 0L)))
            .sum();
        long read = (rows.getAsLong() - rowsBefore) / WINDOW.toSeconds();
        System.gc();
        Cost cost = new Cost(read, ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 20, cpu,
                100.0 * inThreads / WINDOW.toNanos());
        System.out.println(state + ": " + cost);
        return cost;
    }

    private static Map<Long, Long> threadTimes() {
        ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        return LongStream.of(threads.getAllThreadIds())
            .boxed()
            .collect(Collectors.toMap(Function.identity(), threads::getThreadCpuTime));
    }

}
