package io.processhub.platforms;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;

import io.processhub.CallOptions;
import io.processhub.ChildContext;
import io.processhub.HubEntity;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.autoconfigure.ProcessHubAutoConfiguration;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.LongSerializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.listener.RecordInterceptor;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;
import org.springframework.util.backoff.FixedBackOff;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Runs the manual's recipe for Kafka against a real broker. */
@Tag("entities")
@Tag("long")
class KafkaRecipeTest {

    private static final int RECORDS = 100;

    private static final List<String> WALLETS = List.of("ada", "bob", "cy");

    private static final AtomicInteger delivered = new AtomicInteger();

    /** More than Spring's default error handler tolerates. */
    private static final AtomicInteger failures = new AtomicInteger(11);

    @Test
    void eachRecordTakesEffectOnceDespiteFailuresAndAReplay() {
        EmbeddedKafkaBroker kafka = new EmbeddedKafkaKraftBroker(1, 2, "deposits");
        kafka.afterPropertiesSet();
        try (TestDatabase database = TestDatabase.postgres();
                TestApplications applications = TestApplications.withPreset(database.url(),
                        "processhub.durability.initialize-schema=always", "test.kafka=" + kafka.getBrokersAsString());
                KafkaProducer<String, Long> producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", kafka.getBrokersAsString()), new StringSerializer(),
                        new LongSerializer())) {
            List<Long> amounts = LongStream.rangeClosed(1, RECORDS).boxed().toList();
            amounts.forEach((amount) -> WALLETS.forEach((wallet) -> {
                var _ = producer.send(new ProducerRecord<>("deposits", wallet, amount));
            }));
            ConfigurableApplicationContext first = applications.start(Application.class, "test.group=first");
            await().until(() -> delivered.get() >= RECORDS * WALLETS.size());

            // A new group receives all records again, as after a lost commit of offsets.
            ProcessHubTemplate hub = applications.startHub(Application.class, "test.group=second");
            first.close();
            await().until(() -> delivered.get() >= 2 * RECORDS * WALLETS.size());

            assertThat(failures).hasNegativeValue();
            assertThat(WALLETS).map((id) -> hub.entity(WalletApi.class, id).deposits()).containsOnly(amounts);
        }
        finally {
            kafka.destroy();
        }
    }

    interface WalletApi {

        void deposit(long cents);

        List<Long> deposits();

    }

    @HubEntity("wallet")
    record Wallet(State<List<Long>> state) implements WalletApi {

        @Override
        public void deposit(long cents) {
            this.state.orElse(new ArrayList<>()).add(cents);
            if (cents == 50 && ChildContext.current().orElseThrow().entityId().equals("ada")
                    && failures.getAndDecrement() > 0) {
                throw new IllegalStateException("Failing as requested");
            }
        }

        @Override
        public List<Long> deposits() {
            return this.state.orElse(List.of());
        }

    }

    record Deposits(ProcessHubTemplate hub) {

        @KafkaListener(topics = "deposits")
        void on(ConsumerRecord<String, Long> event) {
            String key = event.topic() + "/" + event.partition() + "/" + event.offset();
            hub.entity(WalletApi.class, event.key(), CallOptions.idempotent(key)).deposit(event.value());
        }

    }

    @EnableKafka
    @ImportAutoConfiguration(ProcessHubAutoConfiguration.class)
    @Import({ TestApplications.Database.class, Wallet.class, Deposits.class })
    static class Application {

        @Bean
        DefaultErrorHandler retryForever() {
            return new DefaultErrorHandler(new FixedBackOff(1000, FixedBackOff.UNLIMITED_ATTEMPTS));
        }

        @Bean
        ConcurrentKafkaListenerContainerFactory<String, Long> kafkaListenerContainerFactory(Environment environment,
                DefaultErrorHandler errors) {
            var factory = new ConcurrentKafkaListenerContainerFactory<String, Long>();
            factory.setConsumerFactory(new DefaultKafkaConsumerFactory<>(
                    Map.of("bootstrap.servers", environment.getRequiredProperty("test.kafka"), "group.id",
                            environment.getRequiredProperty("test.group"), "auto.offset.reset", "earliest"),
                    new StringDeserializer(), new LongDeserializer()));
            factory.setCommonErrorHandler(errors);
            factory.setRecordInterceptor(new RecordInterceptor<>() {

                @Override
                public ConsumerRecord<String, Long> intercept(ConsumerRecord<String, Long> event,
                        Consumer<String, Long> consumer) {
                    return event;
                }

                @Override
                public void success(ConsumerRecord<String, Long> event, Consumer<String, Long> consumer) {
                    delivered.incrementAndGet();
                }

            });
            return factory;
        }

    }

}
