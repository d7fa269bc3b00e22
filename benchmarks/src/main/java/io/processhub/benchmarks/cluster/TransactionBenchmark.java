package io.processhub.benchmarks.cluster;

import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubEntity;
import io.processhub.HubProcess;
import io.processhub.ProcessHubOperations;
import io.processhub.State;
import io.processhub.benchmarks.Options;
import io.processhub.benchmarks.member.Callers;
import io.processhub.benchmarks.member.DatabaseLink;
import io.processhub.benchmarks.report.Report;
import io.processhub.benchmarks.sql.Books;

/**
 * Compares a {@code @Transactional} method with the plain transaction that it replaces,
 * for each way to reach the method, through JDBC and JPA, on PostgreSQL and MariaDB. One
 * member runs in the benchmark's JVM.
 */
public final class TransactionBenchmark {

    public static final Map<String, String> DEFAULTS = Map.of("runs", "3", "databases", "postgresql,mariadb", "access",
            "jdbc,jpa", "bytes", "100,100000", "statements", "1,20", "only", "call,new,message,callback", "millis",
            "500", "warm-up-millis", "30000");

    private static final int CALLERS = 16;

    private static final int IDS = 128;

    private static final Map<String, Wallet> selves = new ConcurrentHashMap<>();

    private static final Map<String, CompletableFuture<String>> deliveries = new ConcurrentHashMap<>();

    private static final Map<Integer, String> notes = new ConcurrentHashMap<>();

    private final ProcessHubOperations hub;

    private final Books books;

    private final TransactionTemplate transactions;

    private final Options options;

    /**
     * A row of the results.
     *
     * @param operation how the method is reached
     * @param bytes the size of the state, and of the plain transaction's row
     * @param statements the number of the application's own statements
     */
    private record Work(String operation, int bytes, int statements) {
    }

    private record Result(double rate, double roundTrips) {
    }

    private TransactionBenchmark(ApplicationContext context, Options options) {
        this.hub = context.getBean(ProcessHubOperations.class);
        this.books = context.getBean(Books.class);
        this.transactions = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
        this.options = options;
    }

    public static void measure(Options options, Report report) throws Exception {
        report.begin("transactions");
        for (String access : options.list("access")) {
            if (options.list("databases").contains("postgresql")) {
                try (Postgres database = new Postgres()) {
                    measure(database.url(), "text", access, "PostgreSQL", options, report);
                }
            }
            if (options.list("databases").contains("mariadb")) {
                try (MariaDb database = new MariaDb()) {
                    measure(database.url(), "mediumtext", access, "MariaDB", options, report);
                }
            }
        }
    }

    private static void measure(String url, String textType, String access, String product, Options options,
            Report report) throws Exception {
        new JdbcTemplate(new DriverManagerDataSource(url)).batchUpdate(
                "create table account (id varchar(100) primary key, cents bigint, notes " + textType + ")",
                "create table ledger (cents bigint)", "create table posting (id bigint primary key)");
        try (ConfigurableApplicationContext context = SingleMember.start(url + DatabaseLink.PARAMETER, Beans.class,
                "benchmark.jpa=" + access.equals("jpa"))) {
            TransactionBenchmark benchmark = new TransactionBenchmark(context, options);
            benchmark.prepare();
            benchmark.compare(product + " " + access.toUpperCase(Locale.ROOT), report);
        }
        selves.clear();
        report.write();
    }

    /** Create the children and the accounts, and warm up with the first size. */
    private void prepare() throws Exception {
        List<ChildSpec> feeds = this.options.numbers("bytes")
            .stream()
            .flatMap((bytes) -> ids(bytes).stream())
            .map((id) -> ChildSpec.of(id, "feed", null))
            .toList();
        this.hub.startAll(feeds).join().orThrow();
        for (int bytes : this.options.numbers("bytes")) {
            for (String id : ids(bytes)) {
                deposit(new Work("call", bytes, 0), id);
                deposit(new Work("callback", bytes, 0), id);
                depositInSql(new Work("call", bytes, 0), id);
            }
        }
        long end = System.nanoTime() + Duration.ofMillis(this.options.number("warm-up-millis")).toNanos();
        do {
            for (String operation : this.options.list("only")) {
                Work work = new Work(operation, this.options.numbers("bytes").getFirst(), 1);
                slice(work, true);
                slice(work, false);
            }
        }
        while (System.nanoTime() - end < 0);
    }

    private void compare(String subject, Report report) throws Exception {
        for (int bytes : this.options.numbers("bytes")) {
            for (int statements : this.options.numbers("statements")) {
                for (String operation : this.options.list("only")) {
                    compare(new Work(operation, bytes, statements), subject, report);
                }
            }
        }
    }

    private void compare(Work work, String subject, Report report) throws Exception {
        String what = "%s, %d B, %d statements: ".formatted(work.operation(), work.bytes(), work.statements());
        report.noteLoad();
        for (int run = 0; run < this.options.number("runs"); run++) {
            boolean hubFirst = run % 2 == 0;
            Result first = slice(work, hubFirst);
            Result second = slice(work, !hubFirst);
            Result ours = hubFirst ? first : second;
            Result plain = hubFirst ? second : first;
            report.add(what + "rate / plain SQL", subject, IDS, "", ours.rate() / plain.rate());
            report.add(what + "round trips", subject, IDS, "", ours.roundTrips());
        }
    }

    private Result slice(Work work, boolean throughHub) throws Exception {
        long before = DatabaseLink.roundTrips();
        String[] measured = new Callers((existing) -> {
            String id = work.operation().equals("new") ? UUID.randomUUID().toString() : existing;
            if (throughHub) {
                deposit(work, id);
            }
            else {
                depositInSql(work, id);
            }
        }, ids(work.bytes())).measure(CALLERS, this.options.number("millis")).split(" ", -1);
        return new Result(Double.parseDouble(measured[0]),
                (DatabaseLink.roundTrips() - before) / Double.parseDouble(measured[2]));
    }

    private void deposit(Work work, String id) {
        int bytes = work.bytes();
        int statements = work.statements();
        switch (work.operation()) {
            case "call", "new" -> this.hub.entity(Wallet.class, id).deposit("", bytes, statements);
            case "callback" -> self(id).deposit("", bytes, statements);
            case "message" -> {
                String receipt = UUID.randomUUID().toString();
                CompletableFuture<String> delivered = new CompletableFuture<>();
                deliveries.put(receipt, delivered);
                this.hub.send(Wallet.class, id, (wallet) -> wallet.deposit(receipt, bytes, statements));
                delivered.orTimeout(1, TimeUnit.MINUTES).join();
            }
            default -> throw new IllegalArgumentException(
                    "only: " + work.operation() + " (expected: " + DEFAULTS.get("only") + ")");
        }
    }

    private static Wallet self(String id) {
        while (!selves.containsKey(id)) {
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
        }
        return Objects.requireNonNull(selves.get(id));
    }

    private void depositInSql(Work work, String id) {
        this.transactions.executeWithoutResult((_) -> {
            this.books.deposit(id, notesOf(work.bytes()));
            this.books.addLedgerRows(work.statements());
        });
    }

    private static List<String> ids(int bytes) {
        return IntStream.range(0, IDS).mapToObj((number) -> bytes + "-" + number).toList();
    }

    /** Return a text that the database cannot compress. */
    private static String notesOf(int bytes) {
        return notes.computeIfAbsent(bytes, (_) -> {
            byte[] random = new byte[bytes * 3 / 4];
            new Random(1).nextBytes(random);
            return Base64.getEncoder().encodeToString(random);
        });
    }

    interface Wallet {

        /** Deposit a cent, and report the receipt of a message. */
        long deposit(String receipt, int bytes, int statements);

    }

    record Funds(long cents, String notes) {
    }

    abstract static class Purse implements Wallet {

        private final State<Funds> funds;

        private final Books books;

        Purse(State<Funds> funds, Books books) {
            this.funds = funds;
            this.books = books;
        }

        @Override
        @Transactional
        public long deposit(String receipt, int bytes, int statements) {
            this.books.addLedgerRows(statements);
            Funds next = this.funds.update(new Funds(0, notesOf(bytes)),
                    (old) -> new Funds(old.cents() + 1, old.notes()));
            CompletableFuture<String> delivered = deliveries.remove(receipt);
            if (delivered != null) {
                delivered.complete(receipt);
            }
            return next.cents();
        }

    }

    @HubEntity("wallet")
    static class WalletEntity extends Purse {

        WalletEntity(State<Funds> funds, Books books) {
            super(funds, books);
        }

    }

    @HubProcess("feed")
    static class Feed extends Purse implements ChildProcess<Void> {

        Feed(State<Funds> funds, Books books) {
            super(funds, books);
        }

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            selves.put(child.key().value(), child.self(Wallet.class));
            child.awaitStop();
        }

    }

    @EnableTransactionManagement(proxyTargetClass = true)
    @Import({ WalletEntity.class, Feed.class })
    static class Beans {

    }

}
