package io.processhub.sample;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

import io.processhub.ChildContext;
import io.processhub.Role;
import org.jspecify.annotations.Nullable;

import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;

/** Schedules and sends the monitors' HTTP requests, subject to the {@link CallLimit}. */
@Component
final class Probe implements AutoCloseable {

    private final HttpClient client;

    private final CallLimit limit;

    private final Environment environment;

    private final Duration timeout;

    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1,
            Thread.ofPlatform().daemon().name("calls").factory());

    Probe(HttpClient client, CallLimit limit, Environment environment, SampleProperties properties) {
        this.client = client;
        this.limit = limit;
        this.environment = environment;
        this.timeout = properties.timeout();
        this.timer.setRemoveOnCancelPolicy(true);
    }

    /**
     * Schedule a check. After the delay, it waits for a permit and then runs on its own
     * thread.
     */
    Future<?> schedule(Duration delay, Consumer<CallLimit.Permit> call) {
        return this.timer.schedule(() -> this.limit.submit(call), delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void close() {
        this.timer.shutdownNow();
    }

    Duration initialDelay(Duration interval) {
        return this.limit.initialDelay(interval);
    }

    /**
     * Check a monitor's URL. The request headers identify the monitor, its member and its
     * epoch, and summarize its history. A timeout is reported as a result, not as an
     * exception.
     * @return the result, or {@code null} if the child is not active or is a standby
     * @throws InterruptedException if the monitor is being stopped
     */
    @Nullable CallResult call(ChildContext<UptimeMonitor.Args> child, History history) throws InterruptedException {
        long asked = System.nanoTime();
        return (child.isActive() && child.role() == Role.ACTIVE)
                ? call(request(child, child.args().url(), asked, history)) : null;
    }

    /** Check a URL for a child that is not a monitor. */
    CallResult callNow(ChildContext<?> child, String url) throws InterruptedException {
        return call(request(child, url, System.nanoTime(), History.NONE));
    }

    private HttpRequest request(ChildContext<?> child, String url, long asked, History history) {
        return HttpRequest.newBuilder(resolve(url))
            .header("User-Agent", "processhub-sample")
            .header("X-ProcessHub-Child", child.key().value().replaceAll("[^\\x20-\\x7e]", "?"))
            .header("X-ProcessHub-Member", child.member().value())
            .header("X-ProcessHub-Incarnation", Integer.toString(child.incarnation()))
            .header("X-ProcessHub-Epoch", Long.toString(child.epoch()))
            .header("X-ProcessHub-Asked", Long.toString(asked))
            .header("X-ProcessHub-Since", Long.toString(history.since()))
            .header("X-ProcessHub-Checks", Long.toString(history.calls()))
            .build();
    }

    private URI resolve(String url) {
        URI uri = URI.create(url);
        if (!TargetUrl.SELF.equalsIgnoreCase(uri.getScheme())) {
            return uri;
        }
        return URI.create("http://" + this.environment.getProperty("server.address", "127.0.0.1") + ":"
                + this.environment.getRequiredProperty("local.server.port") + uri.getRawSchemeSpecificPart());
    }

    private CallResult call(HttpRequest request) throws InterruptedException {
        Instant time = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        long begin = System.nanoTime();
        int status = 0;
        String error = null;
        try {
            status = awaitStatus(request);
        }
        catch (IOException ex) {
            error = ex.getMessage();
        }
        return new CallResult(time, status, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin), error);
    }

    /**
     * Wait for the complete response, discard its body and return its status. The
     * request's own timeout is not used because it only covers the response headers.
     */
    private int awaitStatus(HttpRequest request) throws IOException, InterruptedException {
        CompletableFuture<HttpResponse<Void>> answer = this.client.sendAsync(request, BodyHandlers.discarding());
        try {
            return answer.get(this.timeout.toMillis(), TimeUnit.MILLISECONDS).statusCode();
        }
        catch (TimeoutException ex) {
            throw new IOException("No complete response within " + this.timeout.toMillis() + " ms");
        }
        catch (ExecutionException ex) {
            throw new IOException(text((ex.getCause() != null) ? ex.getCause() : ex));
        }
        finally {
            answer.cancel(true);
        }
    }

    private static String text(Throwable failure) {
        String name = failure.getClass().getSimpleName();
        return (failure.getMessage() != null) ? CallResult.shortened(name + ": " + failure.getMessage()) : name;
    }

}
