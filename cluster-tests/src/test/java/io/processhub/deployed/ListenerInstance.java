package io.processhub.deployed;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildContext;
import io.processhub.ChildLifecycle;
import io.processhub.ChildProcess;
import io.processhub.ChildSource;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.State;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.event.EventListener;

/**
 * An application whose children work on threads of their own, which never check the
 * lease. They print each piece of work with the machine's monotonic time.
 */
@EnableAutoConfiguration
public final class ListenerInstance implements ChildSource {

    public static final int CHILDREN = 16;

    static void main(String[] arguments) {
        new SpringApplicationBuilder(ListenerInstance.class, Running.class, Activated.class)
            .web(WebApplicationType.NONE)
            .properties("spring.config.name=none", "spring.main.keep-alive=true")
            .run(arguments);
    }

    @Override
    public Stream<ChildSpec> children() {
        return IntStream.range(0, CHILDREN)
            .mapToObj((i) -> ChildSpec.of("listener-" + i, (i % 2 == 0) ? "running" : "activated", null));
    }

    @EventListener
    void onChange(AvailabilityChangeEvent<LivenessState> change) {
        System.out.println("LIVENESS " + change.getState());
    }

    private static void listen(ScheduledExecutorService container, ChildContext<Void> child) {
        String instance = child.key().value() + " " + child.epoch() + "/" + child.incarnation();
        var _ = container.scheduleWithFixedDelay(() -> System.out.println("WORK " + instance + " " + System.nanoTime()),
                0, 50, TimeUnit.MILLISECONDS);
    }

    @HubProcess("running")
    static class Running implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            try (ScheduledExecutorService container = Executors.newSingleThreadScheduledExecutor()) {
                listen(container, child);
                while (child.isActive()) {
                    child.sleep(Duration.ofSeconds(1));
                }
            }
        }

    }

    public interface Starts {

        int count();

    }

    /** Has a state, which the hub closes before it deactivates the child. */
    @HubProcess("activated")
    static class Activated implements Starts, ChildLifecycle {

        private final ScheduledExecutorService container = Executors.newSingleThreadScheduledExecutor();

        private final ChildContext<Void> child;

        private final State<Integer> starts;

        Activated(ChildContext<Void> child, State<Integer> starts) {
            this.child = child;
            this.starts = starts;
        }

        @Override
        public int count() {
            return this.starts.orElse(0);
        }

        @Override
        public void onActivate() {
            this.starts.set(count() + 1);
            listen(this.container, this.child);
        }

        @Override
        public void onDeactivate() {
            this.container.close();
        }

    }

}
