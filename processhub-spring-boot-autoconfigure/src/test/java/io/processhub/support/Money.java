package io.processhub.support;

import java.math.BigDecimal;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.deser.std.FromStringDeserializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializer;

import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Stands for a third-party class that Jackson cannot serialize without a module. */
public final class Money {

    private final BigDecimal amount;

    public Money(String amount) {
        this.amount = new BigDecimal(amount);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Money money && money.amount.equals(this.amount);
    }

    @Override
    public int hashCode() {
        return this.amount.hashCode();
    }

    @Override
    public String toString() {
        return this.amount.toPlainString();
    }

    /** Application configuration that serializes {@link Money} as a string. */
    @Configuration(proxyBeanMethods = false)
    public static class Json {

        @Bean
        @Qualifier("processhub")
        public JacksonModule money() {
            return new SimpleModule().addSerializer(new ToStringSerializer(Money.class))
                .addDeserializer(Money.class, new MoneyDeserializer());
        }

    }

    private static final class MoneyDeserializer extends FromStringDeserializer<Money> {

        private static final long serialVersionUID = 1L;

        MoneyDeserializer() {
            super(Money.class);
        }

        @Override
        protected Money _deserialize(String text, DeserializationContext context) {
            return new Money(text);
        }

    }

}
