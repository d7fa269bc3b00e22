package io.processhub.internal.support.json;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.UUID;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonValue;
import org.jspecify.annotations.Nullable;

/** Typical application types, used by {@link ValueSamples}. */
public final class SampleTypes {

    private SampleTypes() {
    }

    public record Limit(BigDecimal amount) {
    }

    record OrderId(UUID id) {
    }

    record Ticker(String code) {
    }

    /** Has a {@code toString()} that is meant for display and omits a component. */
    record Market(String code, ZoneId zone) {

        @Override
        public String toString() {
            return this.code;
        }

    }

    record Card(String number) {

        @Override
        public String toString() {
            return "…" + this.number.substring(2);
        }

    }

    public record Pair<A extends @Nullable Object, B extends @Nullable Object>(A first, B second) {
    }

    public record Tree(String name, List<Tree> children) {
    }

    record Nothing() {
    }

    public record Isin(@JsonValue String text) {

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        public Isin {
        }

    }

    enum Side {

        BID, ASK

    }

    /** Both constants have the same {@code toString()}. */
    public enum Unit {

        MONTH, MINUTE;

        @Override
        public String toString() {
            return "m";
        }

    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    public sealed interface Step {

    }

    record Mail(String to) implements Step {
    }

    record Wait(Duration time, BigDecimal price) implements Step {
    }

    /** A sealed type without Jackson annotations. */
    public sealed interface Shape {

    }

    sealed interface Round extends Shape {

    }

    record Circle(BigDecimal radius) implements Round {
    }

    record Square(Shape inscribed) implements Shape {
    }

    enum Dot implements Round {

        SMALL, LARGE

    }

    public static final class Customer {

        private final String name;

        private final BigDecimal balance;

        @JsonCreator
        Customer(@JsonProperty("name") String name, @JsonProperty("balance") BigDecimal balance) {
            this.name = name;
            this.balance = balance;
        }

        public String getName() {
            return this.name;
        }

        public BigDecimal getBalance() {
            return this.balance;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Customer customer && customer.name.equals(this.name)
                    && customer.balance.equals(this.balance);
        }

        @Override
        public int hashCode() {
            return this.name.hashCode();
        }

    }

    public static final class Settings {

        private int retries;

        private boolean open;

        public int getRetries() {
            return this.retries;
        }

        public void setRetries(int retries) {
            this.retries = retries;
        }

        public boolean isOpen() {
            return this.open;
        }

        public void setOpen(boolean open) {
            this.open = open;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Settings settings && settings.retries == this.retries && settings.open == this.open;
        }

        @Override
        public int hashCode() {
            return this.retries;
        }

    }

}
