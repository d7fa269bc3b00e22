package io.processhub.browser;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;

import io.processhub.CallOptions;
import io.processhub.HubEntity;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Ranks the busiest children of one member, by keyboard. */
@Tag("actuator")
@Tag("calls")
@Tag("long")
class DashboardBusiestTest {

    private static final String FIRST_ROW = "#busiest tbody tr:first-child";

    private static final CountDownLatch database = new CountDownLatch(1);

    @Test
    void mostCalledChildIsFoundBehindSlowOnesAndKeepsTheFocusAsItRises() throws Exception {
        try (Chromium browser = Chromium.start(); Shop shop = Shop.start(List.of(TenantEntity.class))) {
            BrowserPage page = browser.page();
            try {
                for (int i = 0; i < 10; i++) {
                    var _ = tenant(shop, "slow-" + i).query();
                }
                touch(shop, "popular", 50);
                touch(shop, "rising", 10);
                page.open(shop.url(Shop.PAGE));
                page.awaitCount("#busiest tbody tr", 10);
                await().until(() -> !page.text("#busiest").contains("popular"));
                DashboardRepairTest.inspect(page, "busiest-by-time");

                page.tabTo("busiest-ranking");
                page.press("ArrowDown");
                page.awaitText(FIRST_ROW, "popular");
                assertThat(page.evaluate("location.hash").asString()).contains("by=calls");

                page.tabTo("@entity/tenant/rising");
                touch(shop, "rising", 500);
                page.awaitText(FIRST_ROW, "rising");
                assertThat(page.focused()).isEqualTo("@entity/tenant/rising");
                page.evaluate("document.getElementById('busiest').scrollIntoView()");
                DashboardRepairTest.inspect(page, "busiest-by-calls");

                assertEveryOrderKeepsTheFocus(page);
                assertThat(page.problems()).isEmpty();
            }
            finally {
                database.countDown();
            }
        }
    }

    /** All lists are updated by one function, which this calls directly. */
    private static void assertEveryOrderKeepsTheFocus(BrowserPage page) {
        assertThat(page.evaluate("""
                (async () => {
                  const { h, patch } = await import(new URL('dom.js', document.querySelector('script[src]').src));
                  const list = document.body.appendChild(h('ul'));
                  const show = (keys) => patch(list, [...keys].map((key) => h('li', { key }, h('button', {}, key))));
                  const wrong = [];
                  for (const order of ['abc', 'acb', 'bac', 'bca', 'cab', 'cba', 'xcybza', 'cb', 'b']) {
                    for (const key of [...'abc'].filter((one) => order.includes(one))) {
                      show('abc');
                      const button = list.querySelectorAll('button')['abc'.indexOf(key)];
                      button.focus();
                      show(order);
                      if (list.textContent !== order || document.activeElement !== button) {
                        wrong.push(`${key} in ${order}`);
                      }
                    }
                  }
                  return wrong.join();
                })()""").asString()).isEmpty();
    }

    private static void touch(Shop shop, String id, int times) {
        IntStream.range(0, times).forEach((_) -> tenant(shop, id).touch());
    }

    private static Tenant tenant(Shop shop, String id) {
        return shop.hub().entity(Tenant.class, id, CallOptions.defaults().withTimeout(BrowserPage.TIMEOUT));
    }

    public interface Tenant {

        void touch();

        CompletableFuture<Void> query() throws InterruptedException;

    }

    @HubEntity("tenant")
    static class TenantEntity implements Tenant {

        @Override
        public void touch() {
        }

        @Override
        public CompletableFuture<Void> query() throws InterruptedException {
            database.await();
            return CompletableFuture.allOf();
        }

    }

}
