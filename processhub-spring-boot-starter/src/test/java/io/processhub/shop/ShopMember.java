package io.processhub.shop;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Phaser;

import io.processhub.CallOptions;
import io.processhub.ChildCallException;
import io.processhub.ChildSpec;
import io.processhub.HubMessage;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.CommandServer;

import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.dao.DataIntegrityViolationException;
import org.springframework.transaction.support.TransactionTemplate;

/** Runs the {@link Shop} in its own JVM, with commands in place of controllers. */
final class ShopMember {

    /** Hikari's default. */
    static final int POOL_SIZE = 10;

    /**
     * Makes callers hold the whole pool from before their calls until all have a reply.
     */
    private static final Phaser holders = new Phaser(POOL_SIZE);

    private ShopMember() {
    }

    static void main(String[] arguments) throws IOException {
        CommandServer.run(new SpringApplicationBuilder(Shop.class, UnsafeTypes.class, Breakpoints.Registration.class),
                arguments, ShopMember::execute);
    }

    private static String execute(String[] words, ConfigurableApplicationContext context) {
        ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
        Breakpoints breakpoints = context.getBean(Breakpoints.Registration.class).breakpoints;
        TransactionTemplate transactions = context.getBean(TransactionTemplate.class);
        switch (words[0]) {
            case "deposit" -> {
                return deposit(hub, words);
            }
            case "deposit-in-transaction" -> {
                return transactions.execute((_) -> {
                    holders.arriveAndAwaitAdvance();
                    // Without a spare connection, this fails long before its timeout.
                    hub.client(Shop.DepositApi.class, words[1],
                            CallOptions.idempotent(words[2]).withTimeout(Duration.ofMinutes(2)))
                        .deposit(Long.parseLong(words[3]), null);
                    holders.arriveAndAwaitAdvance();
                    return "ok";
                });
            }
            case "transfer" -> hub.client(Shop.WalletApi.class, words[1], CallOptions.idempotent(words[2]))
                .transfer(words[4], Long.parseLong(words[3]));
            case "send-in-transaction" -> Thread.startVirtualThread(() -> transactions.executeWithoutResult((_) -> {
                hub.send(HubMessage.toChild(Shop.WalletApi.class, words[1],
                        (wallet) -> wallet.deposit(Long.parseLong(words[2]), null)));
                breakpoints.awaitResume(words[1]);
            }));
            case "check-out" -> {
                return hub.client(Shop.CartApi.class, words[1], options(words)).checkOut();
            }
            case "balance" -> {
                return hub.client(Shop.DepositApi.class, words[1]).balance();
            }
            case "copy" -> hub.start(ChildSpec.of("copier", "copier", null)).join();
            case "arm" -> breakpoints.arm(Breakpoints.Kind.valueOf(words[1]), words[2]);
            case "hits" -> {
                return String.join(" ", breakpoints.hits());
            }
            case "idle" -> breakpoints.becomeIdle();
            case "resume" -> breakpoints.resume();
            default -> throw new IllegalArgumentException(words[0]);
        }
        return "ok";
    }

    /** The unsafe types that implement {@code Handover} accept no key. */
    private static CallOptions options(String[] words) {
        return words[1].contains("/saving-") ? CallOptions.defaults() : CallOptions.idempotent(words[2]);
    }

    private static String deposit(ProcessHubTemplate hub, String[] words) {
        try {
            hub.client(Shop.DepositApi.class, words[1], options(words))
                .deposit(Long.parseLong(words[3]), (words.length > 4) ? words[4] : null);
            return "ok";
        }
        catch (ChildCallException ex) {
            if (IllegalArgumentException.class.getName().equals(ex.thrown())
                    || DataIntegrityViolationException.class.getName().equals(ex.thrown())) {
                return "rejected";
            }
            throw ex;
        }
    }

}
