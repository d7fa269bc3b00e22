package io.processhub;

import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Timer;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.impl.Node;
import io.processhub.internal.core.settings.HubSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

import org.springframework.context.ApplicationContext;

/**
 * Classes that each break a rule of the architecture, to see that the rules can fail.
 * They are in the root package, where most rules hold.
 */
final class RuleBreakers {

    private RuleBreakers() {
    }

    record PointsDown(HubSettings settings) {
    }

    record KnowsSpring(ApplicationContext context) {
    }

    record KnowsHazelcast(HazelcastInstance hazelcast) {
    }

    record UsesHazelcastInternals(Node node) {
    }

    record KnowsJackson(JsonNode node) {
    }

    static final class Logs {

        private static final Logger log = LoggerFactory.getLogger(Logs.class);

        void log() {
            log.info("said");
        }

    }

    static final class StartsThreads {

        void start() {
            Thread.startVirtualThread(() -> {
            });
        }

    }

    record Locks(ReentrantLock lock) {
    }

    record CountsAtomically(AtomicLong count) {
    }

    record Waits(Semaphore semaphore) {
    }

    record SharesAMap(ConcurrentHashMap<String, String> map) {
    }

    static final class SynchronizesMethods {

        synchronized void guarded() {
        }

    }

    static final class SynchronizesBlocks {

        int guarded(int number) {
            synchronized (this) {
                return number + 1;
            }
        }

    }

    record HasAClock(Clock clock) {
    }

    record HasDice(Random random) {
    }

    record HasDiceOfItsThread(ThreadLocalRandom random) {
    }

    static final class AsksForTheInstant {

        Instant now() {
            return Instant.now();
        }

    }

    static final class RefersToTheInstant {

        Supplier<Instant> clock() {
            return Instant::now;
        }

    }

    static final class AsksForTheDate {

        @SuppressWarnings("JavaTimeDefaultTimeZone")
        LocalDate today() {
            return LocalDate.now();
        }

    }

    static final class AsksForMillis {

        long now() {
            return System.currentTimeMillis();
        }

    }

    static final class AsksForNanos {

        long now() {
            return System.nanoTime();
        }

    }

    static final class AsksForANumber {

        double number() {
            return Math.random();
        }

    }

    static final class AsksForAnId {

        UUID id() {
            return UUID.randomUUID();
        }

    }

    static final class Shuffles {

        void shuffle(List<String> list) {
            Collections.shuffle(list);
        }

    }

    static final class OwnsNothing {

        List<Object> all() throws SQLException {
            return List.of(System.nanoTime(), new Timer(), new ThreadLocal<>(), DriverManager.getConnection(""),
                    new SQLException().getErrorCode(), CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS));
        }

    }

    static final class HazelcastClaims {

    }

    static final class Everything {

        int children;

    }

    record TakesEverything(Everything everything) {
    }

}
