package io.processhub.sample;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.processhub.ProcessHubTemplate;
import io.processhub.sample.Api.Response;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.test.context.TestPropertySource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Runs the documentation's {@code curl} commands against the sample. */
@Tag("project")
@Tag("actuator")
@TestPropertySource(properties = "sample.summary-cron=@yearly")
@Tag("variation")
class DocumentedCommandsTest extends OneMemberTest {

    /** Commands with another port address other applications and are skipped. */
    private static final String SAMPLE = "localhost:8080";

    private static final String MEMBER = "127.0.0.1:5701";

    /** Matches a command, including its continuation lines. */
    private static final Pattern COMMAND = Pattern.compile("^ *curl (?:.*\\\\\n)*.*$", Pattern.MULTILINE);

    private static final Pattern VARIABLE = Pattern.compile("^(\\w+)=(\\S+)$", Pattern.MULTILINE);

    private static final Pattern WORD = Pattern.compile("'([^']*)'|([^\\s'\\\\]+)");

    DocumentedCommandsTest() throws IOException {
    }

    static List<Path> documents() throws IOException {
        try (Stream<Path> pages = Files.walk(Path.of("..", "docs"))) {
            return Stream.concat(Stream.of(Path.of("README.md")), pages)
                .filter((page) -> page.toString().endsWith(".md") && !commands(page).isEmpty())
                .toList();
        }
    }

    private static List<String> commands(Path document) {
        String text = text(document);
        for (MatchResult variable : VARIABLE.matcher(text).results().toList()) {
            text = text.replace("$" + variable.group(1), variable.group(2));
        }
        return COMMAND.matcher(text)
            .results()
            .map(MatchResult::group)
            .filter((command) -> command.contains(SAMPLE))
            .toList();
    }

    @ParameterizedTest
    @MethodSource("documents")
    void everyCommandSucceeds(Path document, @Autowired ProcessHubTemplate hub) {
        this.api.postJson(json("demo-ok", "1h"));
        await().until(() -> hub.find("@schedule/summary").isPresent());
        assertThat(commands(document)).allSatisfy((command) -> {
            // This cluster has one member, and a larger cluster size would be rejected.
            Response answer = run(
                    command.replace(MEMBER, hub.localMember().name()).replace("\"members\": 2", "\"members\": 1"));
            assertThat(answer).as(command)
                .matches(
                        (given) -> given.status() / 100 == 2
                                || given.detail().contains("is already on member") && command.contains("/move"),
                        "succeeds, or there is no other member to move to");
            if (command.contains("/drain")) {
                await().until(() -> !hub.isAlive());
                hub.stopHub().join();
                hub.startHub().join();
            }
        });
    }

    private Response run(String command) {
        String path = "";
        String method = "GET";
        String type = "";
        String body = "";
        List<String> words = words(command);
        for (int i = 1; i < words.size(); i++) {
            switch (words.get(i)) {
                case "-X" -> method = words.get(++i);
                case "-H" -> type = words.get(++i).replace("Content-Type: ", "");
                case "-d" -> body = words.get(++i);
                case "--json" -> {
                    method = "POST";
                    type = "application/json";
                    body = words.get(++i);
                }
                default -> path = words.get(i).replace(SAMPLE, "");
            }
        }
        return switch (method) {
            case "GET" -> this.api.get(path);
            case "DELETE" -> this.api.delete(path);
            default -> this.api.post(path, type, body);
        };
    }

    /** Split a command into words as a shell would, ignoring a trailing comment. */
    private static List<String> words(String command) {
        List<String> words = new ArrayList<>();
        for (MatchResult word : WORD.matcher(command).results().toList()) {
            if (word.group().startsWith("#")) {
                break;
            }
            words.add((word.group(1) != null) ? word.group(1) : word.group(2));
        }
        return words;
    }

    private static String text(Path document) {
        try {
            return Files.readString(document);
        }
        catch (IOException ex) {
            throw new IllegalStateException(ex);
        }
    }

}
