package io.processhub.sample.api;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;

import io.processhub.ChildSpec;
import io.processhub.StartResult;
import io.processhub.sample.input.InvalidInputException;
import io.processhub.sample.input.MonitorBatch;
import org.jspecify.annotations.Nullable;

import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.multipart.MultipartFile;
import org.springframework.web.util.UriUtils;

/**
 * REST API for the monitors of the whole cluster.
 * <p>
 * A request to start several monitors validates all of them first, and starts none if any
 * is invalid (400). The status is 201 if all monitors were started. Otherwise it is the
 * highest status among the failures, such as 409 for an existing ID. The response lists
 * the outcome for each monitor.
 */
@RestController
@RequestMapping("/monitors")
final class MonitorController {

    private static final int MAX_PAGE_SIZE = 1000;

    private final Monitors monitors;

    private final MonitorMode mode;

    MonitorController(Monitors monitors, MonitorMode mode) {
        this.monitors = monitors;
        this.mode = mode;
    }

    @PostMapping(consumes = "application/json")
    ResponseEntity<StartReport> start(InputStream body, @RequestParam @Nullable String mode) throws IOException {
        this.mode.require(mode);
        return startAll(MonitorBatch.ofJson(Upload.read(body)));
    }

    /**
     * Import a CSV request body. Browsers, spreadsheets and curl send CSV with any of
     * these content types. Those of workbooks are accepted so that the error can name the
     * remedy. The body must be the first argument: resolving a request parameter first
     * would consume it as form data.
     */
    @PostMapping(path = "/import",
            consumes = { "text/*", "application/csv", "application/vnd.ms-excel", "application/octet-stream",
                    "application/x-www-form-urlencoded",
                    "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
                    "application/vnd.oasis.opendocument.spreadsheet" })
    ResponseEntity<StartReport> importFile(InputStream body, @RequestParam @Nullable String mode,
            @RequestHeader("Content-Type") MediaType type) throws IOException {
        this.mode.require(mode);
        return startAll(MonitorBatch.ofCsv(Upload.read(body), type.getCharset()));
    }

    @PostMapping(path = "/import", consumes = "multipart/form-data")
    ResponseEntity<StartReport> upload(@RequestParam MultipartFile file, @RequestParam @Nullable String mode)
            throws IOException {
        this.mode.require(mode);
        return startAll(MonitorBatch.ofCsv(file.getBytes(), charset(file.getContentType())));
    }

    private static @Nullable Charset charset(@Nullable String type) {
        return (type != null) ? MediaType.parseMediaType(type).getCharset() : null;
    }

    private ResponseEntity<StartReport> startAll(List<ChildSpec> specs) {
        StartResult result = this.monitors.start(specs);
        if (!result.isOk()) {
            throw Problems.notStarted(specs.size(), result);
        }
        String id = (specs.size() == 1) ? "/" + UriUtils.encode(specs.getFirst().key().value(), StandardCharsets.UTF_8)
                : "";
        return ResponseEntity.created(URI.create("/monitors" + id)).body(StartReport.of(result));
    }

    @GetMapping
    MonitorPage list(@RequestParam @Nullable String tag, @RequestParam(defaultValue = "") String after,
            @RequestParam(defaultValue = "100") int limit) {
        return this.monitors.page(tag, after, requireLimit(limit));
    }

    /** List monitors with their results, fetched from the members that run them. */
    @GetMapping(params = "with=results")
    MonitorReport.Page reports(@RequestParam @Nullable String tag, @RequestParam(defaultValue = "") String after,
            @RequestParam(defaultValue = "50") int limit) {
        return this.monitors.reports(tag, after, requireLimit(limit));
    }

    static int requireLimit(int limit) {
        if (limit < 1 || limit > MAX_PAGE_SIZE) {
            throw new InvalidInputException("limit: " + limit + " (expected: from 1 to " + MAX_PAGE_SIZE + ")");
        }
        return limit;
    }

    @GetMapping("/{id}")
    MonitorReport report(@PathVariable String id) {
        return this.monitors.report(id);
    }

    @PostMapping("/{id}/pause")
    @ResponseStatus(HttpStatus.NO_CONTENT)
    void pause(@PathVariable String id) {
        this.monitors.pause(id, true);
    }

    @PostMapping("/{id}/resume")
    @ResponseStatus(HttpStatus.NO_CONTENT)
    void resume(@PathVariable String id) {
        this.monitors.pause(id, false);
    }

    @DeleteMapping("/{id}")
    @ResponseStatus(HttpStatus.NO_CONTENT)
    void stop(@PathVariable String id) {
        this.monitors.stop(id);
    }

}
