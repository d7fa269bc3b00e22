package io.processhub.internal.spring.actuate;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSource;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.HubScheduled;
import io.processhub.RestartPolicy;
import io.processhub.support.TestApplications;
import io.processhub.support.WebMember;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** The message of a child's exception is a value, and its class is not. */
@Tag("actuator")
@Tag("security")
@Tag("variation")
class ChildErrorsClusterTest {

    private static final String SECRET = "hunter2";

    private static final String URL = "https://feed:" + SECRET + "@partner.example/feed";

    private static final String HUB = "/processhub/default/";

    private static final String ALWAYS = "management.endpoint.processhub.show-values=always";

    private static final String WRITABLE = "management.endpoint.processhub.access=unrestricted";

    @AutoClose
    private final TestApplications members = new TestApplications();

    @Test
    void onlyTheClassIsShownByDefault() {
        assertThat(responses(WebMember.startWith(Failing.class, this.members, WRITABLE)))
            .allSatisfy((text) -> assertThat(text).contains("Unreachable").doesNotContain(SECRET));
    }

    @Test
    void messageIsShownWithTheValues() {
        assertThat(responses(WebMember.startWith(Failing.class, this.members, WRITABLE, ALWAYS)))
            .allSatisfy((text) -> assertThat(text).contains("Unreachable", SECRET));
    }

    @Test
    void messageIsHiddenIfAnArgumentIsMasked() {
        WebMember member = WebMember.startWith(Masking.class, this.members, WRITABLE, ALWAYS);
        assertThat(responses(member))
            .allSatisfy((text) -> assertThat(text).contains("Unreachable").doesNotContain(SECRET));
        member.hub().start(ChildSpec.of("plain", "doomed", null)).join().orThrow();
        await().until(() -> member.get(HUB + "child?id=plain").text().contains("as it should"));
    }

    /** Return every response that describes one of several failures. */
    private static List<String> responses(WebMember member) {
        member.hub().start(ChildSpec.of("parked", "feed", new Feed.Args(SECRET))).join().orThrow();
        member.hub()
            .start(ChildSpec.of("ended", "feed", new Feed.Args(SECRET))
                .restart(RestartPolicy.DEFAULT.withMode(RestartPolicy.Mode.TEMPORARY)))
            .join()
            .orThrow();
        await().until(() -> member.get(HUB + "children?state=FAILED").text().contains("parked"));
        await().until(() -> member.get(HUB + "ended?id=ended").status() == 200);
        await().untilAsserted(
                () -> assertThat(member.post(HUB + "trigger", "{\"id\":\"report\"}").text()).contains("triggered"));
        await().until(() -> member.get(HUB + "schedules").text().contains("FAILED"));
        member.hub()
            .start(ChildSpec.of("restarting", "feed", new Feed.Args(SECRET))
                .restart(new RestartPolicy(RestartPolicy.Mode.PERMANENT, 1000, Duration.ofSeconds(1),
                        RestartPolicy.Backoff.DEFAULT)))
            .join()
            .orThrow();
        Supplier<JsonNode> health = () -> member.get("/health/processHub/default").body().path("details");
        JsonNode details = await().until(health::get,
                (found) -> found.path("restarting").has("lastError") && found.has("schedules") && found.has("sources"));
        return List.of(details.path("restarting").toString(), details.path("schedules").toString(),
                details.path("sources").toString(), member.get(HUB + "children").text(),
                member.get(HUB + "child?id=parked").text(), member.get(HUB + "summary").text(),
                member.get(HUB + "ended?id=ended").text(), member.get(HUB + "child?id=ended").text(),
                member.get(HUB + "schedules").text(), member.post(HUB + "restart", "{\"id\":\"ended\"}").text());
    }

    /** Prints itself as a Kotlin data class does. */
    static class Unreachable extends RuntimeException {

        @Override
        @SuppressWarnings("OverrideThrowableToString")
        public String toString() {
            return "Unreachable(url=" + URL + ")";
        }

    }

    static class UnreachableFeed extends IOException {

        UnreachableFeed(String password) {
            super("Cannot connect to https://feed:" + password + "@partner.example/feed");
        }

    }

    @HubProcess("feed")
    static class Feed implements ChildProcess<Feed.Args> {

        record Args(String password) {
        }

        @Override
        public void run(ChildContext<Args> child) throws IOException {
            throw new UnreachableFeed(child.args().password());
        }

    }

    @Import(Feed.class)
    static class Failing {

        @Bean
        ChildSource feeds() {
            return () -> {
                throw new Unreachable();
            };
        }

        @HubScheduled(name = "report", cron = "0 0 0 1 1 *")
        void report() {
            throw new Unreachable();
        }

    }

    static class Masking extends Failing {

        @Bean
        SanitizingFunction credentials() {
            return SanitizingFunction.sanitizeValue().ifLikelyCredential();
        }

    }

}
