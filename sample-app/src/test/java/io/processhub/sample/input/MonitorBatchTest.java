package io.processhub.sample.input;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.processhub.ChildSpec;
import io.processhub.sample.UptimeMonitor.Args;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

@Tag("project")
class MonitorBatchTest {

    private static final String URL = "http://a.example";

    private static final String GOOD = "{'id':'good','url':'http://a.example','interval':'1s'}";

    /** Parse JSON that is written with single quotes for readability. */
    private static List<ChildSpec> json(String body) {
        return MonitorBatch.ofJson(body.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    private static List<ChildSpec> csv(String rows) {
        return MonitorBatch.ofCsv(("id,url,interval\n" + rows).getBytes(StandardCharsets.UTF_8), null);
    }

    @ParameterizedTest
    @CsvSource({ "5s,PT5S", "500ms,PT0.5S", "1m30s,PT1M30S", "PT5S,PT5S", "1d,P1D", "5 s,PT5S", "5 min,PT5M",
            "1 minute,PT1M", "10 seconds,PT10S", "30 Sec,PT30S", "2 hrs,PT2H", "1 Day,P1D", "250 milliseconds,PT0.25S",
            "1 hour 30 mins,PT1H30M", "5\u00a0minutes,PT5M", "pt5m,PT5M" })
    void intervalsHaveUnits(String text, Duration interval) {
        assertThat(csv("a," + URL + "," + text)).extracting(ChildSpec::args).containsExactly(new Args(URL, interval));
    }

    @ParameterizedTest
    @ValueSource(
            strings = { "5", "1 5s", "1.5 hours", "1 month", "5 mi", "minute", "00:05:00", "1 min 30", "5 min 5 min" })
    void intervalThatCouldBeMisreadIsRejectedWithTheAcceptedUnits(String text) {
        assertThatExceptionOfType(InvalidInputException.class).isThrownBy(() -> csv("a," + URL + "," + text))
            .withMessage("line 2: interval: " + text
                    + " (expected: a whole number and one of the units ms, s, min, h or d, such as 30s or 5 minutes)");
    }

    @Test
    void allFaultsOfALineAreListed() {
        assertThatExceptionOfType(InvalidInputException.class)
            .isThrownBy(() -> csv("..,a.example,soon\nb,http://a.example,1s\nc,a.example,2 days\nc,,1s\n"))
            .satisfies((ex) -> assertThat(ex.getMessage().lines()).map((line) -> line.split(" \\(")[0])
                .containsExactly("3 of 4 monitors are invalid:", "line 2: id: ..", "line 2: url: a.example",
                        "line 2: interval: soon", "line 4: url: a.example", "line 4: interval: 2d",
                        "line 5: id: c is already used by line 4. Choose a unique id.", "line 5: url: blank"));
    }

    @Test
    void lineBreakInAValueDoesNotSplitItsFault() {
        assertThatExceptionOfType(InvalidInputException.class)
            .isThrownBy(() -> csv("\"a\nb\",\"http://a\nb\",\"1\nminute\""))
            .satisfies((ex) -> assertThat(ex.getMessage().lines()).hasSize(3)
                .allMatch((line) -> line.startsWith("line 2: ")));
    }

    /** The first bytes of an .xlsx or .ods file, and those of an .xls file. */
    @ParameterizedTest
    @ValueSource(strings = { "504b03041400060008000000210062ee9d68", "d0cf11e0a1b11ae100000000" })
    void workbookIsNotACsvFile(String start) {
        assertThatExceptionOfType(InvalidInputException.class)
            .isThrownBy(() -> MonitorBatch.ofCsv(HexFormat.of().parseHex(start), null))
            .withMessageContainingAll("workbook", "not a CSV file", "\"CSV UTF-8\"");
    }

    @ParameterizedTest
    @ValueSource(strings = { "EUR/USD", "Büro Köln", "東京", "a\\b", "50% off", "C#; C++ & more?", "🚀", "import" })
    void idsMayContainSpecialCharacters(String id) {
        assertThat(csv("\"" + id + "\"," + URL + ",1s")).extracting((spec) -> spec.key().value()).containsExactly(id);
        assertThat(json(GOOD.replace("good", id.replace("\\", "\\\\")))).extracting((spec) -> spec.key().value())
            .containsExactly(id);
    }

    @Test
    void tagsReachTheSpec() {
        assertThat(json(GOOD.replace("}", ",'tags':['x','y']}")).getFirst().tags()).containsExactly("x", "y");
        assertThat(json(GOOD.replace("}", ",'tags':'x'}")).getFirst().tags()).containsExactly("x");
        assertThat(MonitorBatch
            .ofCsv("tags,id,url,interval\nx y;z,a,http://a.example,1s".getBytes(StandardCharsets.UTF_8), null)
            .getFirst()
            .tags()).containsExactly("x", "y", "z");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`',
            textBlock = """
                    {'id':'a','interval':'1s'}                  | url: missing (expected: text that is not blank)
                    {'id':'a','url':'URL'}                      | interval: missing
                    {'id':'a','url':'URL','interval':'5'}       | interval: 5 (expected: a whole number and one of the units
                    {'id':'a','url':'URL','interval':5}         | interval: 5 (expected: a whole number and one of the units
                    {'id':'a','url':'URL','interval':'soon'}    | interval: soon (expected: a whole number
                    {'id':'a','url':'URL','interval':'99999999999999999999d'} | interval: 99999999999999999999d (expected: a whole number
                    {'id':'a','url':'URL','interval':'-1s'}     | interval: -1s (expected: from 100ms to 1d)
                    {'id':'a','url':'ftp:','interval':'1s'}     | url: Expected scheme-specific part (expected: http
                    {'url':'URL','interval':'1s'}               | id: missing (expected: text that is not blank)
                    {'id':' ','url':'URL','interval':'1s'}      | id: blank (expected: text that is not blank)
                    {'id':'..','url':'URL','interval':'1s'}     | id: .. (expected: a single line of text other than . or ..)
                    {'id':{},'url':'URL','interval':'1s'}       | id: {} (expected: text)
                    {'id':'a','url':'URL','interval':'1s','tags':['x',null]} | tags: missing
                    {'name':'a'}                                | name: no such property (expected: id, url, interval, tags)
                    null                                        | null is not a monitor (expected: an object with id, url and interval)
                    5                                           | 5 is not a monitor (expected: an object with id, url and interval)
                    {'id':'good','url':'URL','interval':'1s'}   | id: good is already used by monitor 1. Choose a unique id.
                    """)
    void invalidValuesAreRejectedWithPositionNameValueAndExpectation(String wrong, String message) {
        assertThatExceptionOfType(InvalidInputException.class)
            .isThrownBy(() -> json("[" + GOOD + "," + wrong.replace("URL", URL) + "]"))
            .withMessageStartingWith("1 of 2 monitors is invalid:\nmonitor 2: " + message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ``                     | body: empty (expected: an object with id
            {'id':                 | body: invalid JSON, line 1, column 7: Unexpected end-of-input
            [{'id':'a'}            | body: invalid JSON
            {'id':'a','id':'b'}    | body: invalid JSON, line 1, column 15: Duplicate
            id=a                   | body: invalid JSON
            []                     | the request contains no monitors (expected: an object
            """)
    void malformedBodyIsReportedWithoutParserInternals(String body, String message) {
        assertThatExceptionOfType(InvalidInputException.class).isThrownBy(() -> json(body))
            .withMessageStartingWith(message)
            .satisfies((ex) -> assertThat(ex.getMessage()).doesNotContain("java.", "jackson"));
    }

    @Test
    void allInvalidLinesAreListed() {
        assertThatExceptionOfType(InvalidInputException.class).isThrownBy(() -> csv("""
                a,http://a.example,1s
                b,a.example,1s
                c,http://a.example
                d,http://a.example?x=1,2,1s
                a,http://a.example,1s
                """))
            .withMessage(
                    """
                            4 of 5 monitors are invalid:
                            line 3: url: a.example (expected: http://host/path, https://host/path or self:/path)
                            line 4: the row that starts with 'c' has only 2 of the 3 fields id,url,interval
                            line 5: the row that starts with 'd' has 4 fields instead of 3. Quote any field that contains a separator.
                            line 6: id: a is already used by line 2. Choose a unique id.""");
        String many = IntStream.range(0, 1000).mapToObj((i) -> "m" + i + ",x,1s\n").collect(Collectors.joining());
        assertThatExceptionOfType(InvalidInputException.class).isThrownBy(() -> csv(many))
            .satisfies((ex) -> assertThat(ex.getMessage()).hasLineCount(1001).contains("line 1001: url: x"));
    }

    @ParameterizedTest
    @ValueSource(strings = { "@schedule/x", "@entity/incident/x", "@entity//x" })
    void idThatTheHubReservesMakesItsLineInvalid(String id) {
        assertThatExceptionOfType(InvalidInputException.class)
            .isThrownBy(() -> csv("@handle,http://a.example,1s\n" + id + ",http://a.example,1s\n"))
            .withMessageStartingWith("1 of 2 monitors is invalid:\nline 3: id: " + id);
    }

    @Test
    void oversizedValuesAreRejectedAndNotEchoed() {
        String long1 = "x".repeat(10_000);
        String tags = IntStream.range(0, 21).mapToObj((i) -> "'t" + i + "'").collect(Collectors.joining(","));
        for (String wrong : List.of(GOOD.replace("good", long1), GOOD.replace("a.example", "a.example/" + long1),
                GOOD.replace("1s", long1), GOOD.replace("}", ",'tags':['" + long1 + "']}"),
                GOOD.replace("}", ",'tags':[" + tags + "]}"))) {
            assertThatExceptionOfType(InvalidInputException.class).isThrownBy(() -> json(wrong))
                .withMessageContaining("(expected: ")
                .satisfies((ex) -> assertThat(ex.getMessage()).hasSizeLessThan(200));
        }
    }

}
