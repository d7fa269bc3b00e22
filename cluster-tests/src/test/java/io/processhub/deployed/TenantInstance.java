package io.processhub.deployed;

import java.time.Duration;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildCallException;
import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSource;
import io.processhub.ChildSpec;
import io.processhub.HubNotRunningException;
import io.processhub.HubProcess;
import io.processhub.NoQuorumException;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.deployed.DeployedInstance.Account;
import io.processhub.deployed.DeployedInstance.Deposits;
import io.processhub.deployed.DeployedInstance.WebTier;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.hazelcast.HazelcastMember;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.sample.SampleApplication;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** The sample with long-running tenants, or a web tier that only calls them. */
public final class TenantInstance {

    public static final int TENANTS = 60;

    /** The time between two reports of a tenant. */
    public static final Duration INTERVAL = Duration.ofMillis(200);

    /** Begins the response to a failed call that the caller may repeat. */
    public static final String RETRYABLE = "retryable ";

    private TenantInstance() {
    }

    /** The arguments are the role, followed by those of the application. */
    static void main(String[] arguments) {
        if (arguments[0].equals("web")) {
            SpringApplication.run(new Class<?>[] { WebTier.class, Deposits.class, TenantCalls.class }, arguments);
        }
        else {
            System.setProperty("spring.main.sources",
                    String.join(",",
                            Stream
                                .of(Account.class, Deposits.class, Tenant.class, Tenants.class, TenantCalls.class,
                                        ActivityReporter.class, HeapPressure.class, RareMerges.class)
                                .map(Class::getName)
                                .toList()));
            SampleApplication.main(arguments);
        }
    }

    public interface TenantApi {

        int increment();

        int count();

    }

    @HubProcess("tenant")
    record Tenant(State<Integer> state, ActivityReporter reporter) implements ChildProcess<Void>, TenantApi {

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            for (long asked = System.nanoTime(); child.isActive(); asked = System.nanoTime()) {
                this.reporter.report(child, asked);
                child.sleep(INTERVAL);
            }
        }

        @Override
        public int increment() {
            int next = count() + 1;
            this.state.set(next);
            return next;
        }

        @Override
        public int count() {
            return this.state.orElse(0);
        }

    }

    static class Tenants implements ChildSource {

        @Override
        public Stream<ChildSpec> children() {
            return IntStream.range(0, TENANTS).mapToObj((i) -> ChildSpec.of("tenant-" + i, Tenant.class));
        }

    }

    /** Postpones Hazelcast's periodic search for other clusters beyond any test. */
    @ConditionalOnBooleanProperty("tenants.rare-merges")
    static class RareMerges {

        @Bean
        HazelcastMember.Starter starter() {
            return (config) -> HazelcastMember
                .start(config.setProperty("hazelcast.merge.first.run.delay.seconds", "3600"));
        }

    }

    @RestController
    record TenantCalls(ProcessHubTemplate hub, ObjectProvider<LocalHub> local) {

        @PostMapping("/tenants/{id}/increment")
        int increment(@PathVariable String id, @RequestParam Duration timeout) {
            return this.hub.client(TenantApi.class, id, timeout).increment();
        }

        @PostMapping("/tenants/{id}/count")
        int count(@PathVariable String id, @RequestParam Duration timeout) {
            return this.hub.client(TenantApi.class, id, timeout).count();
        }

        @GetMapping("/ranges")
        long ranges() {
            return EntityRanges.allOf("account")
                .stream()
                .filter((range) -> this.local.getObject().ownership().registry().find(range).isPresent())
                .count();
        }

        @GetMapping("/version")
        String version() {
            return this.local.getObject().localMember().application().version();
        }

        @ExceptionHandler
        ResponseEntity<String> failed(RuntimeException ex) {
            boolean retryable = ex instanceof NoQuorumException || ex instanceof HubNotRunningException
                    || (ex instanceof ChildCallException call && call.isRetrySafe());
            Object cause = (ex instanceof ChildCallException call) ? call.reason() : ex.getClass().getSimpleName();
            return ResponseEntity.status(503).body((retryable ? RETRYABLE : "") + cause + ": " + ex.getMessage());
        }

    }

}
