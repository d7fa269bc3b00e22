package io.processhub.sample.cluster;

import java.io.IOException;

import io.processhub.ProcessHubTemplate;

import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.config.annotation.ViewControllerRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

/** Serves the dashboard at {@code /map} and streams cluster updates to it. */
@RestController
final class MapController implements WebMvcConfigurer {

    /**
     * Minimum time between updates. Four per second are enough for a person to follow,
     * and each update iterates over all monitors.
     */
    private static final long PAUSE_MILLIS = 250;

    private static final long NOTHING = -1;

    private final ProcessHubTemplate hub;

    private final MapChangeNotifier notifier;

    MapController(ProcessHubTemplate hub, MapChangeNotifier notifier) {
        this.hub = hub;
        this.notifier = notifier;
    }

    @Override
    public void addViewControllers(ViewControllerRegistry registry) {
        registry.addRedirectViewController("/", "/map");
        registry.addViewController("/map").setViewName("forward:/map/index.html");
    }

    /**
     * Stream a complete snapshot immediately and after every possible change, until the
     * client disconnects or this member shuts down.
     */
    @GetMapping(path = "/map/events", produces = MediaType.TEXT_EVENT_STREAM_VALUE)
    SseEmitter events() {
        SseEmitter reader = new SseEmitter(0L);
        Thread.ofVirtual().name("map").start(() -> show(reader));
        return reader;
    }

    private void show(SseEmitter reader) {
        try {
            for (long seen = this.notifier.await(NOTHING); this.notifier
                .isRunning(); seen = this.notifier.await(seen)) {
                reader.send(MapView.of(this.hub), MediaType.APPLICATION_JSON);
                Thread.sleep(PAUSE_MILLIS);
            }
            reader.complete();
        }
        catch (IOException | IllegalStateException ex) {
            // The client has disconnected.
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }

}
