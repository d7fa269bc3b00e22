package io.processhub.sample;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Endpoints for the demo monitors to check, so that the page has data at once. */
@RestController
@RequestMapping("/demo")
@ConditionalOnBooleanProperty(name = "sample.demo", matchIfMissing = true)
final class DemoController {

    private static final Duration SLOW = Duration.ofMillis(400);

    @GetMapping("/ok")
    String ok() {
        return "ok";
    }

    @GetMapping("/slow")
    String slow() throws InterruptedException {
        Thread.sleep(SLOW);
        return "ok, but slow";
    }

    /** Fail about one request in four. */
    @GetMapping("/flaky")
    ResponseEntity<String> flaky() {
        boolean fails = ThreadLocalRandom.current().nextInt(4) == 0;
        return fails ? ResponseEntity.status(HttpStatus.SERVICE_UNAVAILABLE).body("unavailable")
                : ResponseEntity.ok("ok");
    }

}
