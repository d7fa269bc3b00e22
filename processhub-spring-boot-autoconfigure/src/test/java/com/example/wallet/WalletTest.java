package com.example.wallet;

import java.time.Duration;

import io.processhub.test.ChildTestKit;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class WalletTest {

    private final Wallet.Ledger ledger = (wallet, cents) -> System.out.println(wallet + ": " + cents);

    @Test
    void refusedTransferIsRefunded() {
        try (ChildTestKit ada = wallet("ada", 500).start();
                ChildTestKit bob = wallet("bob", 800).connect(ada).start()) {
            ada.client(WalletApi.class).transfer("bob", 150);
            ada.client(WalletApi.class).transfer("bob", 100); // exceeds Bob's limit
            assertThat(ada.savedState()).contains(new Wallet.Balance(250));
            ada.timePasses(Duration.ZERO); // delivers the messages
            assertThat(ada.savedState()).contains(new Wallet.Balance(350));
            assertThat(bob.savedState()).contains(new Wallet.Balance(950));
        }
    }

    private ChildTestKit wallet(String id, long cents) {
        return ChildTestKit.entity(Wallet.class, id).with(ledger).state(new Wallet.Balance(cents));
    }

}
