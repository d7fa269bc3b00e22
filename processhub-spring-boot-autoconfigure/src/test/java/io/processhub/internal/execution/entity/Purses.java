package io.processhub.internal.execution.entity;

import java.time.Duration;

import io.processhub.AlarmListener;
import io.processhub.ChildContext;
import io.processhub.HubEntity;
import io.processhub.HubProcess;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.support.TestApplications;
import io.processhub.test.TestClock;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/**
 * Two releases of an application. The second renames the entity type {@code wallet} to
 * {@code purse}, and removes all other types.
 */
final class Purses {

    static final TestClock CLOCK = new TestClock();

    static final int ALARM_BONUS = 1000;

    private Purses() {
    }

    interface Amount {

        int add(int amount);

    }

    interface MoneyApi extends Amount {

        void addBonusAfter(Duration delay);

        void reject() throws Rejected;

        /** Delete the entity, and return its last amount. */
        int close();

    }

    interface NoteApi extends Amount {

    }

    interface MailApi extends Amount {

    }

    static class Rejected extends Exception {

        private static final long serialVersionUID = 1L;

    }

    abstract static class Sum implements Amount {

        private final State<Integer> sum;

        Sum(State<Integer> sum) {
            this.sum = sum;
        }

        @Override
        public int add(int amount) {
            if (amount != 0) {
                this.sum.set(this.sum.orElse(0) + amount);
            }
            return this.sum.orElse(0);
        }

    }

    abstract static class Money extends Sum implements MoneyApi, AlarmListener {

        private final ChildContext<Void> child;

        private final ObjectProvider<ProcessHubTemplate> hub;

        Money(State<Integer> sum, ChildContext<Void> child, ObjectProvider<ProcessHubTemplate> hub) {
            super(sum);
            this.child = child;
            this.hub = hub;
        }

        @Override
        public int close() {
            int amount = add(0);
            this.hub.getObject().deleteEntity(MoneyApi.class, this.child.entityId()).join();
            return amount;
        }

        @Override
        public void addBonusAfter(Duration delay) {
            this.child.setAlarm(CLOCK.instant().plus(delay));
        }

        @Override
        public void onAlarm() {
            add(ALARM_BONUS);
        }

        @Override
        public void reject() throws Rejected {
            throw new Rejected();
        }

    }

    @HubEntity("wallet")
    static class Wallet extends Money {

        Wallet(State<Integer> sum, ChildContext<Void> child, ObjectProvider<ProcessHubTemplate> hub) {
            super(sum, child, hub);
        }

    }

    @HubEntity("purse")
    static class Purse extends Money {

        Purse(State<Integer> sum, ChildContext<Void> child, ObjectProvider<ProcessHubTemplate> hub) {
            super(sum, child, hub);
        }

    }

    @HubEntity(value = "note", durable = false)
    static class Note extends Sum implements NoteApi {

        Note(State<Integer> sum) {
            super(sum);
        }

    }

    @HubEntity("mail")
    static class Mail extends Sum implements MailApi {

        Mail(State<Integer> sum) {
            super(sum);
        }

    }

    @HubProcess("meter")
    static class Meter extends Sum {

        Meter(State<Integer> sum) {
            super(sum);
        }

    }

    @ImportAutoConfiguration(SslAutoConfiguration.class)
    @Import(TestApplications.Database.class)
    static class Common {

        @Bean
        TestClock clock() {
            return CLOCK;
        }

    }

    @PlainApplication
    @Import({ Common.class, Wallet.class, Note.class, Mail.class, Meter.class })
    static class FirstRelease {

    }

    @PlainApplication
    @Import({ Common.class, Purse.class })
    static class SecondRelease {

    }

}
