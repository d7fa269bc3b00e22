package io.processhub.test;

import io.processhub.CallOptions;
import io.processhub.HubEntity;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Tests calls between the children of connected kits. */
@Tag("test-kits")
@Tag("entities")
class ConnectedKitsTest {

    @AutoClose
    private final ChildTestKit stock = ChildTestKit.entity(Stock.class, "tea").state(5L).start();

    @AutoClose
    private final ChildTestKit shop = ChildTestKit.entity(Shop.class, "main").connect(this.stock).start();

    private final ShopApi client = this.shop.client(ShopApi.class);

    @Test
    void callActivatesTheOtherEntityAndHonorsItsKey() {
        assertThat(this.client.buy("tea", 2, "first")).isEqualTo(3);
        assertThat(this.client.buy("tea", 2, "first")).isEqualTo(3);
        assertThat(this.stock.savedState()).contains(3L);
    }

    @Test
    void declaredExceptionKeepsItsType() {
        assertThat(this.client.buy("tea", 6, "first")).isEqualTo(-1);
    }

    @Test
    void childDeletesTheOtherEntity() {
        this.client.discontinue("tea");
        assertThat(this.stock.savedState()).isEmpty();
    }

    @Test
    void callWithoutAKitNamesTheMissingChild() {
        assertThatThrownBy(() -> this.client.buy("coffee", 1, "first")).hasMessageContainingAll("coffee", "connect()");
    }

    @SuppressWarnings("serial")
    static class SoldOut extends RuntimeException {

        SoldOut(String message) {
            super(message);
        }

    }

    interface StockApi {

        long take(long count) throws SoldOut;

    }

    interface ShopApi {

        long buy(String item, long count, String key);

        void discontinue(String item);

    }

    @HubEntity("stock")
    static class Stock implements StockApi {

        private final State<Long> left;

        Stock(State<Long> left) {
            this.left = left;
        }

        @Override
        public long take(long count) {
            if (count > this.left.get()) {
                throw new SoldOut("too few");
            }
            this.left.set(this.left.get() - count);
            return this.left.get();
        }

    }

    @HubEntity("shop")
    static class Shop implements ShopApi {

        private final ProcessHubTemplate hub;

        Shop(ProcessHubTemplate hub) {
            this.hub = hub;
        }

        @Override
        public long buy(String item, long count, String key) {
            try {
                return this.hub.entity(StockApi.class, item, CallOptions.idempotent(key)).take(count);
            }
            catch (SoldOut ex) {
                return -1;
            }
        }

        @Override
        public void discontinue(String item) {
            this.hub.deleteEntity(StockApi.class, item).join();
        }

    }

}
