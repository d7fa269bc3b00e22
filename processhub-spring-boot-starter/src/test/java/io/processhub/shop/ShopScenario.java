package io.processhub.shop;

import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import com.zaxxer.hikari.HikariDataSource;
import io.processhub.shop.Breakpoints.Kind;
import io.processhub.support.JvmCluster;
import io.processhub.support.TestJvm;
import org.jspecify.annotations.Nullable;

import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;

import static io.processhub.support.JvmCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs deposits, checkouts, transfers and the copier together through one sequence of
 * faults.
 */
final class ShopScenario implements AutoCloseable {

    private static final String WALLET = "@entity/wallet/";

    private static final String CART = "@entity/cart/";

    private static final String COPIER = "copier";

    /**
     * Libraries of this module's other tests, which would only slow the members' startup.
     */
    private static final Pattern UNUSED = Pattern.compile(
            "cloud|eureka|jersey|tomcat|web|servlet|http|restclient|actuator|health|boot-micrometer|micrometer-core|freemarker|flyway|liquibase|jackson2|dataformat|cache|reactor|r2dbc|validation|aspect|bcprov|^h2");

    private final Books books = new Books();

    private final Books unsafe = new Books();

    private final Size size;

    private final JdbcTemplate jdbc;

    private final HikariDataSource pool = new HikariDataSource();

    private final CommitRelay relay;

    private final JvmCluster cluster;

    private final List<CompletableFuture<Void>> load = new CopyOnWriteArrayList<>();

    private final long begin = System.nanoTime();

    private volatile boolean running = true;

    /** The size of a run. The numbers of transfers and rows are minimums. */
    record Size(int members, int wallets, int transfers, int rows, boolean full) {
    }

    ShopScenario(String name, String url, Size size, String... properties) throws IOException {
        this.size = size;
        this.pool.setJdbcUrl(url);
        this.pool.setMaximumPoolSize(2);
        if (url.contains("postgresql")) {
            this.pool.addDataSourceProperty("socketTimeout", "10");
        }
        this.jdbc = new JdbcTemplate(this.pool);
        String id = url.contains("mysql") ? "id binary(16) primary key" : "id uuid primary key";
        // No constraint prevents a duplicate booking, order or copy.
        this.jdbc.batchUpdate(
                "create table ledger (" + id + ", wallet varchar(99), cents bigint, voucher varchar(99) unique)",
                "create table orders (" + id + ", cart varchar(99))", "create table copies (" + id + ", n bigint)",
                "create index copied on copies (n)", "create table originals (n bigint primary key)");
        this.relay = new CommitRelay(url);
        this.cluster = new JvmCluster("shop-faults/" + name, ShopMember.class, size.members(), List.of(),
                Stream.concat(Stream.of("spring.autoconfigure.exclude=", "processhub.hub-id=shop",
                        "spring.jpa.properties.hibernate.jdbc.batch_size=200", "processhub.restart.backoff.max=1s",
                        "processhub.cluster.heartbeat-timeout=5s", "spring.datasource.url=" + this.relay.url()),
                        Stream.of(properties))
                    .toList());
        this.cluster.useClassPath(TestJvm.classPath()
            .stream()
            .filter((entry) -> !UNUSED.matcher(new File(entry).getName()).find())
            .toList());
    }

    /** Return the URL through which the members must connect for commits to be broken. */
    String relayUrl() {
        return this.relay.url();
    }

    /**
     * Inject all faults, and audit the shop.
     * @param freezes where the copier is in its transaction, for each freeze
     */
    void run(Runnable killDatabase, Runnable startDatabase, Kind... freezes) throws Exception {
        this.cluster.start();
        log("startup");
        once((client) -> {
            client.call("copy");
            assertThat(client.call("deposit " + WALLET + "0 voucher 100 used")).isEqualTo("ok");
            this.books.expect(WALLET + 0, 100);
            this.unsafe.failToDeposit(client, "@entity/saving-wallet/0", "voucher", "used");
        }).join();
        this.load.add(this.cluster.callers(this::shop));
        this.load.add(CompletableFuture.runAsync(this::addOriginals, Thread::startVirtualThread));
        commitLate();
        breakCommits();
        exhaustPool();
        for (Kind point : freezes) {
            freeze(point);
        }
        partition();
        killDatabase.run();
        // The long outage outlasts the timeouts of calls and writes.
        Thread.sleep(Duration.ofSeconds(this.size.full() ? 15 : 0));
        startDatabase.run();
        awaitProgress("a database restart");
        // With two members, repeated kills would quarantine the copier.
        if (this.size.full() && this.size.members() > 2) {
            for (Kind point : List.of(Kind.BEFORE_WRITE, Kind.AFTER_COMMIT)) {
                kill(point);
                this.cluster.start();
                awaitProgress("a member restart");
            }
        }
        kill(Kind.AFTER_WRITE);
        killAll();
        while (this.books.transfers.get() < this.size.transfers() || last("originals") < this.size.rows()) {
            awaitProgress("more load");
        }
        audit();
    }

    /** Start the members, and transfer money until {@link #auditTotals} is called. */
    void startTransfers() throws IOException {
        this.cluster.start();
        this.load.add(this.cluster.callers((client, caller) -> {
            Random random = new Random(caller);
            for (int i = 0; this.running; i++) {
                pause(random.nextInt(this.size.full() ? 200 : 3000));
                this.books.transfer(client, wallet(random.nextInt(this.size.wallets())),
                        wallet(random.nextInt(this.size.wallets())), caller + "-" + i, random.nextLong(1, 1L << 40));
            }
        }));
        awaitTransfers();
    }

    void awaitTransfers() {
        int target = this.books.transfers.get() + this.size.transfers();
        until("more transfers", () -> this.books.transfers.get() >= target);
    }

    /** Wait until every wallet has accepted a write, and log how long that took. */
    void awaitWrites(String fault) {
        long start = System.nanoTime();
        String key = UUID.randomUUID().toString();
        this.cluster.forEach(0, this.size.wallets(), (client, i) -> this.books.deposit(client, wallet(i), key, 0));
        log(fault + "; all wallets took writes within " + Duration.ofNanos(System.nanoTime() - start).toMillis()
                + " ms");
    }

    /** Freeze a member for 12 s, and log how long it then accepts no writes. */
    void freezeMember(int member) throws Exception {
        this.cluster.freeze(member, Duration.ofSeconds(12));
        long start = System.nanoTime();
        until("the member takes writes",
                () -> "ok".equals(this.cluster.send(member, "deposit " + wallet(0) + " " + UUID.randomUUID() + " 0")));
        log("a freeze; the member took writes within " + Duration.ofNanos(System.nanoTime() - start).toMillis()
                + " ms");
        this.cluster.awaitConnected();
    }

    /** Check what must hold even if the database has lost acknowledged transfers. */
    void auditTotals() {
        this.running = false;
        this.load.forEach(CompletableFuture::join);
        until("all messages are delivered",
                () -> count("select count(*) from PROCESSHUB_MESSAGE where status <> 'COMPENSATED'") == 0);
        assertThat(this.books.audit(this.cluster, this.jdbc)).noneMatch((finding) -> finding.contains("its ledger"));
        assertThat(this.jdbc.queryForList(
                "select (convert_from(content, 'UTF8')::json ->> 'cents')::bigint from PROCESSHUB_ENTITY where content is not null",
                Long.class))
            .hasSize(this.size.wallets())
            .anyMatch((cents) -> cents != 0)
            .satisfies((all) -> assertThat(all.stream().mapToLong(Long::longValue).sum()).as("total money").isZero());
    }

    private void shop(JvmCluster.Client client, int caller) {
        Random random = new Random(caller);
        for (int i = 0; this.running; i++) {
            String key = caller + "-" + i;
            long cents = random.nextLong(1, 1L << 40);
            int number = random.nextInt(this.size.wallets());
            String one = wallet(number);
            String other = wallet(random.nextInt(this.size.wallets()));
            // The short form leaves processor time for starting members.
            pause(this.size.full() ? 0 : random.nextInt(5000));
            switch (random.nextInt(10)) {
                case 0 -> this.books.deposit(client, one, key, cents);
                case 1 ->
                    this.books.failToDeposit(client, one, key, (number % 2 == 0 && cents % 3 > 0) ? "used" : "invalid");
                case 2, 3 -> this.books.checkOut(client, CART + key);
                case 4, 5 -> {
                    CompletableFuture<Void> opposite = once(
                            (second) -> this.books.transfer(second, other, one, key + "-back", cents + 1));
                    this.books.transfer(client, one, other, key, cents);
                    opposite.join();
                }
                default -> this.books.transfer(client, one, other, key, cents);
            }
        }
    }

    private static String wallet(int number) {
        return ((number % 2 == 0) ? WALLET : "@entity/plain-wallet/") + number;
    }

    private void addOriginals() {
        while (this.running) {
            pause(100);
            try {
                long last = last("originals");
                // Let the copier keep up on a slow machine.
                if (last - last("copies") > 2000) {
                    continue;
                }
                this.jdbc.update(LongStream.rangeClosed(last + 1, last + (this.size.full() ? 40 : 3))
                    .mapToObj((n) -> "(" + n + ")")
                    .collect(Collectors.joining(", ", "insert into originals values ", "")));
            }
            catch (DataAccessException ex) {
                // The database is restarting.
            }
        }
    }

    /**
     * Keep a sender's transaction open while later messages, also to the same wallet, are
     * delivered.
     */
    private void commitLate() throws InterruptedException {
        String delivered = "select count(*) from ledger where wallet = '" + WALLET + "late'";
        this.cluster.send(0, "send-in-transaction " + WALLET + "late 7");
        this.books.expect(WALLET + "late", 7);
        until("the message is sent", () -> hits(0).size() == 1);
        once((client) -> this.books.transfer(client, WALLET + 0, WALLET + "late", "overtaking", 1)).join();
        until("a later message is delivered", () -> count(delivered) > 0);
        Thread.sleep(Duration.ofSeconds(this.size.full() ? 30 : 0));
        assertThat(count(delivered)).isOne();
        broadcast("resume");
        until("the late message is delivered", () -> count(delivered) == 2);
        awaitProgress("a late commit");
    }

    private void breakCommits() {
        for (Kind kind : List.of(Kind.LOST_COMMIT, Kind.LOST_ACKNOWLEDGMENT, Kind.EXCEPTION)) {
            Stream.of(WALLET, CART, COPIER).forEach((prefix) -> broadcast("arm " + kind + " " + prefix));
        }
        for (String prefix : List.of(WALLET, CART, COPIER)) {
            until("one member has broken three commits of " + prefix, () -> IntStream.of(this.cluster.running())
                .anyMatch((member) -> hits(member).stream().filter((id) -> id.startsWith(prefix)).count() == 3));
        }
        until("the connections are closed", () -> this.relay.brokenCommits() >= 6);
        broadcast("resume");
        this.relay.setLossy(true);
        until("arbitrary commits are broken", () -> this.relay.brokenCommits() >= (this.size.full() ? 300 : 40));
        this.relay.setLossy(false);
        awaitProgress("broken commits");
    }

    /**
     * Call transactional methods from within more transactions than the pool has
     * connections.
     */
    private void exhaustPool() {
        List<CompletableFuture<@Nullable String>> replies = IntStream.range(0, 3 * ShopMember.POOL_SIZE)
            .mapToObj((i) -> CompletableFuture.supplyAsync(
                    () -> this.cluster.sendAndWait(0, "deposit-in-transaction " + wallet(2 * i) + " exhausted 1"),
                    Thread::startVirtualThread))
            .toList();
        assertThat(replies).map(CompletableFuture::join).containsOnly("ok");
        IntStream.range(0, replies.size()).forEach((i) -> this.books.expect(wallet(2 * i), 1));
        awaitProgress("an exhausted pool");
    }

    /**
     * Suspend the copier at a point, and wallets of the same member at all points. Return
     * that member.
     */
    private int suspendTransactions(Kind copier) {
        int member = suspendCopier(copier);
        Stream.of(Kind.BEFORE_WRITE, Kind.AFTER_WRITE, Kind.AFTER_COMMIT)
            .forEach((kind) -> this.cluster.send(member, "arm " + kind + " " + WALLET));
        until("the transactions are suspended", () -> hits(member).size() == 4);
        return member;
    }

    private int suspendCopier(Kind point) {
        broadcast("arm " + point + " " + COPIER);
        until("the copier is suspended", () -> !hits(this.cluster.running()).isEmpty());
        int member = IntStream.of(this.cluster.running())
            .filter((each) -> !hits(each).isEmpty())
            .findFirst()
            .orElseThrow();
        IntStream.of(this.cluster.running())
            .filter((each) -> each != member)
            .forEach((other) -> this.cluster.send(other, "resume"));
        return member;
    }

    /** Freeze a member that holds locks. Their idle timeout begins only then. */
    private void freeze(Kind copier) throws Exception {
        int member = suspendTransactions(copier);
        List<String> wallets = hits(member).stream().filter((id) -> id.startsWith(WALLET)).distinct().toList();
        assertThat(this.cluster.send(member, "idle")).isEqualTo("ok");
        this.cluster.signal(member, "STOP");
        assertThat(wallets).as("wallets of the frozen member").anyMatch(this::isLocked);
        if (copier == Kind.AFTER_WRITE) {
            assertThat(this.jdbc.queryForObject(
                    "select child_key from PROCESSHUB_ENTITY where child_key like '@child/%'", String.class))
                .matches(this::isLocked, "is locked");
        }
        String key = UUID.randomUUID().toString();
        int survivor = (member + 1) % this.size.members();
        for (String wallet : wallets) {
            until("a survivor writes to " + wallet,
                    () -> "ok".equals(this.cluster.send(survivor, "deposit " + wallet + " " + key + " 1")));
            this.books.expect(wallet, 1);
        }
        awaitProgress("a freeze that still lasts");
        this.cluster.signal(member, "CONT");
        broadcast("resume");
        this.cluster.awaitConnected();
        awaitProgress("the end of the freeze");
    }

    private boolean isLocked(String row) {
        return this.jdbc.queryForList(
                "select 1 from PROCESSHUB_ENTITY where hub_id = 'shop' and child_key = ? for update skip locked", row)
            .isEmpty();
    }

    /**
     * The isolated copier tries to commit rows that its replacement has copied as well.
     */
    private void partition() {
        int member = suspendCopier(Kind.BEFORE_WRITE);
        this.cluster.isolate(member);
        awaitCopies();
        broadcast("resume");
        awaitProgress("a partition that still lasts");
        this.cluster.heal();
        awaitProgress("the end of the partition");
    }

    private void kill(Kind copier) {
        this.cluster.kill(suspendTransactions(copier));
        awaitProgress("a kill");
    }

    /**
     * Kill all members while each unsafe type and its safe counterpart are at the same
     * point.
     */
    private void killAll() throws IOException {
        Map.of("@entity/saving-cart/killed", this.unsafe, CART + "killed", this.books).forEach((cart, audited) -> {
            broadcast("arm AFTER_COMMIT " + cart);
            this.load.add(once((client) -> audited.checkOut(client, cart)));
        });
        Map.of("@entity/calling-wallet/", this.unsafe, WALLET, this.books).forEach((type, audited) -> {
            broadcast("arm BEFORE_WRITE " + type + "payer");
            this.load.add(once((client) -> audited.transfer(client, type + "payer", type + "payee", "killed", 1)));
        });
        broadcast("arm AFTER_COMMIT " + COPIER);
        until("the transactions are suspended", () -> hits(this.cluster.running()).size() >= 5);
        this.cluster.kill(this.cluster.running());
        this.cluster.start(this.size.members() - (this.size.full() ? 0 : 1));
        awaitProgress("a kill of all members");
    }

    private void audit() {
        this.running = false;
        this.load.forEach(CompletableFuture::join);
        String pending = "select count(*) from PROCESSHUB_MESSAGE where status = 'PENDING'";
        for (long left = count(pending); left > 0; left = count(pending)) {
            long before = left;
            until("the backlog of " + left + " messages shrinks", () -> count(pending) < before);
        }
        long rows = last("originals");
        until("all rows are copied", () -> last("copies") == rows);
        assertThat(count("select count(distinct n) from copies")).as("rows copied at least once").isEqualTo(rows);
        assertThat(count("select count(*) from copies")).as("copies").isEqualTo(rows);
        assertThat(this.books.audit(this.cluster, this.jdbc)).isEmpty();
        assertThat(this.jdbc.queryForList("select status from PROCESSHUB_MESSAGE", String.class))
            .containsOnly("COMPENSATED")
            .hasSize(this.books.refunds.get());
        assertThat(this.books.rejections).hasPositiveValue();
        assertThat(this.unsafe.audit(this.cluster, this.jdbc)).map((finding) -> finding.split(":")[0])
            .contains("@entity/saving-wallet/0 contradicts its ledger",
                    "@entity/saving-cart/killed has not exactly one order",
                    "@entity/calling-wallet/payee contradicts the acknowledgments");
        log("the audit of " + rows + " rows");
    }

    private void awaitProgress(String fault) {
        int target = this.books.transfers.get() + this.size.transfers() / 20;
        while (this.books.transfers.get() < target) {
            int next = Math.min(target, this.books.transfers.get() + 100);
            until("transfers after " + fault, () -> this.books.transfers.get() >= next);
        }
        awaitCopies();
        log(fault);
    }

    private void awaitCopies() {
        long known = eventually().ignoreExceptionsInstanceOf(DataAccessException.class)
            .until(() -> last("originals"), (n) -> n > 0);
        until("the copier passes row " + known, () -> last("copies") > known);
    }

    private void until(String description, Callable<Boolean> condition) {
        eventually().alias(description).ignoreExceptionsInstanceOf(DataAccessException.class).until(() -> {
            this.load.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
            return condition.call();
        });
    }

    private CompletableFuture<Void> once(Consumer<JvmCluster.Client> requests) {
        return CompletableFuture.runAsync(() -> {
            try (JvmCluster.Client client = this.cluster.new Client(0)) {
                requests.accept(client);
            }
        }, Thread::startVirtualThread);
    }

    private void broadcast(String command) {
        IntStream.of(this.cluster.running())
            .forEach((member) -> assertThat(this.cluster.send(member, command)).isEqualTo("ok"));
    }

    private List<String> hits(int... members) {
        return IntStream.of(members)
            .mapToObj((member) -> Objects.requireNonNull(this.cluster.send(member, "hits")))
            .flatMap((line) -> Stream.of(line.split(" ")))
            .filter((id) -> !id.isEmpty())
            .toList();
    }

    private long last(String table) {
        return count("select coalesce(max(n), 0) from " + table);
    }

    private long count(String query) {
        return this.jdbc.queryForObject(query, Long.class);
    }

    private static void pause(int millis) {
        LockSupport.parkNanos(Duration.ofMillis(millis).toNanos());
    }

    private void log(String step) {
        System.out.printf("%s (%d s) after %s: %s%n", Instant.now(),
                Duration.ofNanos(System.nanoTime() - this.begin).toSeconds(), step, this.books);
    }

    @Override
    public void close() throws IOException {
        this.running = false;
        this.cluster.close();
        this.relay.close();
        this.pool.close();
    }

}
