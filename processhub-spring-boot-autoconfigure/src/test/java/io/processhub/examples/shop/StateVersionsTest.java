package io.processhub.examples.shop;

import java.util.Map;

import io.processhub.HubProcess;
import io.processhub.State;
import io.processhub.StateVersion;
import io.processhub.test.ChildTestKit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Passes one stored state between the releases of the manual's recipes, as a rolling
 * deployment and its rollback do.
 */
// Each release has its own Balance.
@Tag("state")
@Tag("upgrades")
@SuppressWarnings("SameNameButDifferent")
class StateVersionsTest {

    private String stored = "{\"cents\":9007199254740993}";

    private long expected = 9007199254740993L;

    private void runOn(Class<?>... releases) {
        for (Class<?> release : releases) {
            try (ChildTestKit kit = ChildTestKit.entity(release, "1").stateJson(this.stored).start()) {
                try {
                    assertThat(kit.client(Purse.class).add(1)).isEqualTo(++this.expected);
                }
                finally {
                    this.stored = kit.savedJson().orElseThrow();
                }
            }
        }
    }

    private void assertRejectedBy(Class<?> release, String cause) {
        String before = this.stored;
        assertThatThrownBy(() -> runOn(release)).hasMessageContaining(cause);
        assertThat(this.stored).isEqualTo(before);
    }

    @Test
    void addingAField() {
        runOn(Carrying.class, Original.class, Carrying.class, Setting.class, Carrying.class);
        assertThat(this.stored).contains("EUR");
        runOn(Original.class, Original.class, Carrying.class);
        assertThat(this.stored).contains("EUR");
    }

    @Test
    void renamingAFieldWithoutAVersionIsRejected() {
        this.stored = "{\"amount\":1}";
        assertRejectedBy(Original.class, "[amount]");
    }

    @Test
    void renamingAField() {
        runOn(Prepared.class, Original.class, Prepared.class, Renamed.class, Prepared.class, Renamed.class);
        assertThat(this.stored).startsWith("{\"@version\":2,\"amount\":");
        assertRejectedBy(Original.class, "version 2");
        this.stored = "{ \"amount\": " + this.expected + ", \"@version\": 2 }";
        runOn(Renamed.class);
    }

    interface Purse {

        long add(long cents);

    }

    static class FromVersion2 implements StateVersion.Migration {

        public void migrate(int storedVersion, Map<String, Object> json) {
            json.put("cents", json.remove("amount"));
        }

    }

    static class FromVersion1 implements StateVersion.Migration {

        public void migrate(int storedVersion, Map<String, Object> json) {
            json.put("amount", json.remove("cents"));
        }

    }

    @HubProcess(value = "wallet", idleTimeout = "1m")
    record Original(State<Balance> state) implements Purse {

        public long add(long cents) {
            Balance old = state.get();
            state.set(new Balance(old.cents() + cents));
            return state.get().cents();
        }

    }

    @HubProcess(value = "wallet", idleTimeout = "1m")
    record Carrying(State<Balance> state) implements Purse {

        record Balance(long cents, @Nullable String currency) {
        }

        public long add(long cents) {
            Balance old = state.get();
            state.set(new Balance(old.cents() + cents, old.currency()));
            return state.get().cents();
        }

    }

    @HubProcess(value = "wallet", idleTimeout = "1m")
    record Setting(State<Balance> state) implements Purse {

        record Balance(long cents, @Nullable String currency) {
        }

        public long add(long cents) {
            Balance old = state.get();
            state.set(new Balance(old.cents() + cents, "EUR"));
            return state.get().cents();
        }

    }

    @HubProcess(value = "wallet", idleTimeout = "1m")
    record Prepared(State<Balance> state) implements Purse {

        @StateVersion(value = 1, readsUpTo = 2, migration = FromVersion2.class)
        record Balance(long cents) {
        }

        public long add(long cents) {
            Balance old = state.get();
            state.set(new Balance(old.cents() + cents));
            return state.get().cents();
        }

    }

    @HubProcess(value = "wallet", idleTimeout = "1m")
    record Renamed(State<Balance> state) implements Purse {

        @StateVersion(value = 2, migration = FromVersion1.class)
        record Balance(long amount) {
        }

        public long add(long cents) {
            Balance old = state.get();
            state.set(new Balance(old.amount() + cents));
            return state.get().amount();
        }

    }

}
