package io.processhub.internal.execution.type;

import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.List;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.HubProcess;
import io.processhub.internal.support.json.ValueJson;
import org.jspecify.annotations.Nullable;

import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** Child types that several tests of {@link SpringChildTypes} use. */
final class CommonTypes {

    private CommonTypes() {
    }

    static SpringChildTypes types(Class<?>... components) {
        return new SpringChildTypes(new AnnotationConfigApplicationContext(components).getBeanFactory(), "default",
                List.of("default"), ValueJson.DEFAULT_MAX_SIZE);
    }

    enum Side {

        BID, ASK

    }

    @HubProcess("feed")
    static class Feed implements ChildProcess<Feed.Args> {

        @Override
        public void run(ChildContext<Args> child) {
        }

        public record Args(String symbol, Duration poll, @Nullable Side side, @Nullable ZonedDateTime at,
                @Nullable List<Level> levels) {

            public Args {
                if (!poll.isPositive()) {
                    throw new IllegalArgumentException("poll: " + poll + " (expected: more than 0)");
                }
            }

            /** A computed value that Jackson serializes as if it were a property. */
            public boolean isFast() {
                return this.poll.toMillis() < 1000;
            }

        }

        record Level(int n, String name) {

            Level {
                if (n < 0) {
                    throw new IllegalArgumentException("n: " + n + " (expected: 0 or more)");
                }
            }

        }

    }

    @HubProcess("idle")
    static class Idle implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) {
        }

    }

}
