package io.processhub.browser;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A browser page that tests can inspect and operate. */
public final class BrowserPage {

    static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final int MAX_TAB_STOPS = 150;

    private static final Map<String, Map<String, Object>> KEYS = Map.of("Tab", key("Tab", 9), "Enter",
            Map.of("key", "Enter", "code", "Enter", "windowsVirtualKeyCode", 13, "text", "\r"), "Escape",
            key("Escape", 27), "End", key("End", 35), "ArrowUp", key("ArrowUp", 38), "ArrowDown", key("ArrowDown", 40));

    private static final Set<String> PROBLEMS = Set.of("error", "warning", "assert");

    private final DevTools tools;

    BrowserPage(DevTools tools) {
        this.tools = tools;
        Stream.of("Page", "Runtime", "Log", "Network").forEach((domain) -> tools.call(domain + ".enable", Map.of()));
        tools.call("Emulation.setFocusEmulationEnabled", Map.of("enabled", true));
        resize(1320, 980);
    }

    /** Resize the window. A narrow window emulates a phone. */
    public void resize(int width, int height) {
        this.tools.call("Emulation.setDeviceMetricsOverride", Map.of("width", width, "height", height,
                "deviceScaleFactor", 1, "mobile", width < 600, "screenWidth", width, "screenHeight", height));
    }

    private static Map<String, Object> key(String name, int code) {
        return Map.of("key", name, "code", name, "windowsVirtualKeyCode", code);
    }

    public void open(String url) {
        this.tools.call("Page.bringToFront", Map.of());
        this.tools.call("Page.navigate", Map.of("url", url));
    }

    /** Evaluate a JavaScript expression. */
    public JsonNode evaluate(String expression) {
        JsonNode result = this.tools.call("Runtime.evaluate",
                Map.of("expression", expression, "returnByValue", true, "awaitPromise", true));
        assertThat(result.has("exceptionDetails")).as("%s: %s", expression, result).isFalse();
        return result.at("/result/value");
    }

    /** Return the text of the first matching element, or an empty string. */
    public String text(String selector) {
        return evaluate("document.querySelector('" + selector + "')?.textContent ?? ''").asString();
    }

    public int count(String selector) {
        return evaluate("document.querySelectorAll('" + selector + "').length").asInt();
    }

    public void awaitText(String selector, String text) {
        await().atMost(TIMEOUT)
            .untilAsserted(() -> assertThat(text(selector)).as("%s at %s", selector, evaluate("location.href"))
                .contains(text));
    }

    public void awaitCount(String selector, int count) {
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(count(selector)).as(selector).isEqualTo(count));
    }

    /** Return the ID or the accessible name of the focused element. */
    public String focused() {
        return evaluate(
                "(e => e === document.body ? '' : e.id || e.ariaLabel || e.textContent)(document.activeElement)")
            .asString();
    }

    /** Press Tab until the named element has the focus, which must be visible. */
    public void tabTo(String name) {
        await().atMost(TIMEOUT).pollDelay(Duration.ZERO).untilAsserted(() -> {
            for (int i = 0; i < MAX_TAB_STOPS && !focused().equals(name); i++) {
                press("Tab");
            }
            assertThat(focused()).isEqualTo(name);
        });
        assertThat(evaluate("getComputedStyle(document.activeElement).outlineStyle").asString()).isNotEqualTo("none");
    }

    /** Tab to the named element and press Enter. */
    public void activate(String name) {
        tabTo(name);
        press("Enter");
    }

    /**
     * Double-click the first matching element. The second click goes to whatever is in
     * its place once {@code between} has returned.
     */
    public void doubleClick(String selector, Runnable between) {
        JsonNode box = evaluate("(e => (e.scrollIntoView({ block: 'center' }), e.getBoundingClientRect().toJSON()))"
                + "(document.querySelector('" + selector + "'))");
        click(box, 1);
        between.run();
        click(box, 2);
    }

    private void click(JsonNode box, int count) {
        for (String type : List.of("mousePressed", "mouseReleased")) {
            this.tools.call("Input.dispatchMouseEvent",
                    Map.of("type", type, "button", "left", "clickCount", count, "x",
                            box.path("x").asDouble() + box.path("width").asDouble() / 2, "y",
                            box.path("y").asDouble() + box.path("height").asDouble() / 2));
        }
    }

    public boolean fitsItsWidth() {
        return evaluate("document.documentElement.scrollWidth <= Math.min(innerWidth, screen.width)").asBoolean();
    }

    public void clearCookies() {
        this.tools.call("Network.clearBrowserCookies", Map.of());
    }

    /** Type into the focused element. */
    public void type(String text) {
        this.tools.call("Input.insertText", Map.of("text", text));
    }

    /** Press and release a key. */
    public void press(String name) {
        Map<String, Object> event = new HashMap<>(KEYS.getOrDefault(name, Map.of()));
        for (String type : List.of("keyDown", "keyUp")) {
            event.put("type", type);
            this.tools.call("Input.dispatchKeyEvent", event);
        }
    }

    /** Save screenshots in the light and dark color schemes to the build directory. */
    public void screenshots(String name) throws IOException {
        this.tools.call("Page.bringToFront", Map.of());
        for (String scheme : List.of("light", "dark")) {
            this.tools.call("Emulation.setEmulatedMedia",
                    Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", scheme))));
            String image = this.tools.call("Page.captureScreenshot", Map.of("format", "png")).path("data").asString();
            Path file = Path.of("target", "screenshots", name + "-" + scheme + ".png");
            Files.createDirectories(file.getParent());
            Files.write(file, Base64.getDecoder().decode(image));
        }
    }

    /** Return the console's errors and warnings, and any uncaught exceptions. */
    public List<String> problems() {
        return this.tools.events().stream().filter(BrowserPage::isProblem).map(JsonNode::toString).toList();
    }

    private static boolean isProblem(JsonNode event) {
        return switch (event.path("method").asString("")) {
            case "Runtime.exceptionThrown" -> true;
            case "Runtime.consoleAPICalled" -> PROBLEMS.contains(event.at("/params/type").asString());
            case "Log.entryAdded" -> PROBLEMS.contains(event.at("/params/entry/level").asString());
            default -> false;
        };
    }

    /** Return the URLs that the page has requested. */
    public List<URI> requests() {
        return this.tools.events()
            .stream()
            .filter((event) -> event.path("method").asString("").equals("Network.requestWillBeSent"))
            .map((event) -> URI.create(event.at("/params/request/url").asString()))
            .toList();
    }

}
