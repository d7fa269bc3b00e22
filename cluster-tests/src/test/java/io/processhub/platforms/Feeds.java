package io.processhub.platforms;

import java.time.Duration;
import java.util.List;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubEntity;
import io.processhub.HubProcess;
import io.processhub.HubScheduled;
import io.processhub.Member;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** The members' application. It uses each feature that the Grafana dashboard shows. */
@SpringBootConfiguration
@EnableAutoConfiguration
@Import({ Feeds.Feed.class, Feeds.BrokenFeed.class, Feeds.Counter.class, Feeds.Api.class })
public class Feeds {

    public static void main(String[] args) {
        SpringApplication.run(Feeds.class, args);
    }

    @HubProcess("feed")
    static class Feed implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            child.sleep(Duration.ofDays(1));
        }

    }

    @HubProcess("broken")
    static class BrokenFeed extends Feed {

        BrokenFeed() {
            throw new IllegalStateException("The upstream is down");
        }

    }

    interface CounterApi {

        int increment();

    }

    @HubEntity("counter")
    static class Counter implements CounterApi {

        private final State<Integer> count;

        Counter(State<Integer> count) {
            this.count = count;
        }

        @Override
        public int increment() {
            this.count.set(this.count.orElse(0) + 1);
            return this.count.orElse(0);
        }

    }

    @RestController
    static class Api {

        private final ProcessHubTemplate hub;

        Api(ProcessHubTemplate hub) {
            this.hub = hub;
        }

        @HubScheduled(name = "report", fixedRate = "5s")
        void report() {
        }

        @GetMapping("/members")
        List<String> members() {
            return this.hub.members().stream().map(Member::name).toList();
        }

        @GetMapping("/start")
        void start(String type, String id) {
            this.hub.start(ChildSpec.of(id, type, null)).join();
        }

        @GetMapping("/stop")
        void stop(String id) {
            this.hub.stop(id).join();
        }

        @GetMapping("/count")
        int count(String id) {
            this.hub.send(CounterApi.class, id, CounterApi::increment);
            return this.hub.entity(CounterApi.class, id).increment();
        }

    }

}
