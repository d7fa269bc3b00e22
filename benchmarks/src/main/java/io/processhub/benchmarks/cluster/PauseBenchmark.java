package io.processhub.benchmarks.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;

import io.processhub.HubEntity;
import io.processhub.HubMessage;
import io.processhub.MessageSelector;
import io.processhub.ProcessHubOperations;
import io.processhub.benchmarks.Options;
import io.processhub.benchmarks.report.Cpu;
import io.processhub.benchmarks.report.Report;

import org.springframework.context.ConfigurableApplicationContext;

/**
 * Pauses one group per tenant, delivers another tenant's messages under the same limit
 * while each paused group has a due message, and resumes the groups. It reports the CPU
 * time of the member and of PostgreSQL together. The sizes alternate.
 */
public final class PauseBenchmark {

    public static final Map<String, String> DEFAULTS = Map.of("groups", "1000,10000", "messages", "1000", "warmups",
            "1");

    private static final Semaphore delivered = new Semaphore(0);

    private PauseBenchmark() {
    }

    public static void measure(Options options, Report report) throws IOException {
        try (Postgres database = new Postgres();
                ConfigurableApplicationContext context = SingleMember.start(database.url(), MailerEntity.class,
                        "processhub.messages.receivers.mailer.max-concurrent=8")) {
            ProcessHubOperations hub = context.getBean(ProcessHubOperations.class);
            List<Integer> sizes = options.numbers("groups");
            for (int run = -options.number("warmups"); run < options.number("runs"); run++) {
                report.noteLoad();
                Map<String, Double> smallest = new HashMap<>();
                for (int groups : sizes) {
                    Map<String, Double> times = measure(hub, database, groups, options.number("messages"));
                    System.out.printf("run %d: %d groups: %s%n", run, groups, times);
                    times.forEach(smallest::putIfAbsent);
                    if (run >= 0) {
                        times.forEach((what, millis) -> {
                            report.add(what, "CPU time", groups, "ms", millis);
                            report.add(what, "relative to " + sizes.getFirst(), groups, "",
                                    millis / smallest.getOrDefault(what, millis));
                        });
                    }
                }
            }
        }
    }

    private static Map<String, Double> measure(ProcessHubOperations hub, Postgres database, int groups, int messages) {
        List<MessageSelector> tenants = IntStream.range(0, groups)
            .mapToObj((number) -> MessageSelector.ofGroup("tenant" + number))
            .toList();
        double pause = cpuMillis(database, () -> tenants.forEach(hub::pauseMessages));
        IntStream.range(0, groups).forEach((number) -> send(hub, "paused" + number, "tenant" + number));
        double deliver = cpuMillis(database, () -> {
            IntStream.range(0, messages).forEach((number) -> send(hub, "other" + number % 10, "other"));
            delivered.acquireUninterruptibly(messages);
        });
        double resume = cpuMillis(database, () -> {
            tenants.forEach(hub::resumeMessages);
            delivered.acquireUninterruptibly(groups);
        });
        return Map.of("pause each group", pause, "deliver another group's messages", deliver,
                "resume each group and deliver its message", resume);
    }

    private static void send(ProcessHubOperations hub, String receiver, String group) {
        hub.send(HubMessage.toEntity(Mailer.class, receiver, Mailer::mail).inGroup(group));
    }

    private static double cpuMillis(Postgres database, Runnable work) {
        Map<Long, Duration> server = database.cpuTimes();
        long member = Cpu.used();
        work.run();
        return (Cpu.used() - member) / 1e6 + database.cpuSince(server) / 1e3;
    }

    /** The receiver of all messages. */
    public interface Mailer {

        void mail();

    }

    @HubEntity("mailer")
    static class MailerEntity implements Mailer {

        @Override
        public void mail() {
            delivered.release();
        }

    }

}
