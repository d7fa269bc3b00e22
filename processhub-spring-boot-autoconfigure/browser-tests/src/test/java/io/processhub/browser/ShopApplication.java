package io.processhub.browser;

import java.time.Duration;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.HubScheduled;
import io.processhub.MessageReceiver;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/** A small application with healthy, stateful, failing and scheduled children. */
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration
@Import({ ShopApplication.Feed.class, ShopApplication.Cart.class, ShopApplication.Importer.class,
        ShopApplication.Reports.class })
class ShopApplication {

    static final String ERROR = "Unexpected <b>token</b> in line 12";

    static void main(String[] arguments) {
        SpringApplication.run(ShopApplication.class, arguments);
    }

    @Bean
    SanitizingFunction credentials() {
        return SanitizingFunction.sanitizeValue().ifLikelyCredential();
    }

    @HubProcess("price-feed")
    static class Feed implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            child.sleep(Duration.ofDays(1));
        }

    }

    /** Adds each message to its number of items, and replies with the sum. */
    @HubProcess("cart")
    static class Cart implements ChildProcess<Cart.Args>, Handover<Cart.Content>, MessageReceiver<Integer> {

        private volatile Content content = new Content(0, "s3cret");

        record Args(String customer, long account, String password) {
        }

        record Content(int items, String token) {
        }

        @Override
        public void run(ChildContext<Args> child) throws InterruptedException {
            child.checkpoint(this.content);
            child.sleep(Duration.ofDays(1));
        }

        @Override
        public Content exportState() {
            return this.content;
        }

        @Override
        public void importState(Content state) {
            this.content = state;
        }

        @Override
        public synchronized Integer receive(Integer items) {
            this.content = new Content(this.content.items() + items, this.content.token());
            return this.content.items();
        }

    }

    @HubProcess("importer")
    static class Importer implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) {
            throw new IllegalStateException(ERROR);
        }

    }

    @ConditionalOnBooleanProperty("shop.reports")
    static class Reports {

        @HubScheduled(name = "yearly-report", cron = "0 0 3 1 1 *")
        void report() {
        }

    }

}
