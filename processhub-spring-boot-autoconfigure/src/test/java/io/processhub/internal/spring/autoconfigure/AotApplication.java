package io.processhub.internal.spring.autoconfigure;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.MessageReceiver;
import io.processhub.ProcessHubTemplate;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/** Starts a child in each hub, calls it, and exits. */
@SpringBootConfiguration
@EnableAutoConfiguration
@Import(AotApplication.Account.class)
public class AotApplication {

    public static void main(String[] arguments) {
        SpringApplication application = new SpringApplication(AotApplication.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        try (ConfigurableApplicationContext context = application.run(arguments)) {
            context.getBeansOfType(ProcessHubTemplate.class).forEach((name, hub) -> {
                hub.start(ChildSpec.of("a", Account.class, new Account.Args(40))).join().orThrow();
                System.out.println(name + " answers " + hub.client(AccountApi.class, "a").add(new Account.Question(2)));
                hub.start(ChildSpec.of("b", "function", new Word("heard"))).join().orThrow();
                System.out.println("a function has " + HEARD.join());
            });
        }
    }

    /** The arguments of the child type that is defined by a bean method. */
    record Word(String text) {
    }

    private static final CompletableFuture<String> HEARD = new CompletableFuture<>();

    @Bean
    @HubProcess("function")
    static ChildProcess<Word> function() {
        return (child) -> HEARD.complete(child.args().text());
    }

    /** The call interface of {@link Account}. */
    interface AccountApi {

        Account.Answer add(Account.Question question);

    }

    /** A child with arguments, state and messages, all of which need reflection hints. */
    @HubProcess("account")
    static class Account
            implements ChildProcess<Account.Args>, Handover<Account.Balance>, AccountApi, MessageReceiver<String> {

        private volatile int balance;

        record Args(int balance) {
        }

        record Balance(int value) {
        }

        record Question(int added) {
        }

        record Answer(int sum) {
        }

        @Override
        public void run(ChildContext<Args> child) throws InterruptedException {
            child.sleep(Duration.ofDays(1));
        }

        @Override
        public Balance exportState() {
            return new Balance(this.balance);
        }

        @Override
        public void importState(Balance state) {
            this.balance = state.value();
        }

        @Override
        public Answer add(Question question) {
            return new Answer(40 + question.added());
        }

        @Override
        public Integer receive(String message) {
            return this.balance;
        }

    }

}
