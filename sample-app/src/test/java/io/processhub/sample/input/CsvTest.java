package io.processhub.sample.input;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

@Tag("project")
class CsvTest {

    private static final List<String> COLUMNS = List.of("id", "url");

    private static Csv parse(String text) {
        return Csv.read(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8, COLUMNS);
    }

    private static List<List<String>> read(String text) {
        return fields(parse(text));
    }

    private static List<List<String>> fields(Csv table) {
        return table.rows()
            .stream()
            .map((row) -> List.of(String.valueOf(table.field(row, "id")), String.valueOf(table.field(row, "url"))))
            .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = { "id,url\na,x\nb,y", "id,url\r\na,x\r\nb,y\r\n", "id,url\ra,x\rb,y\r", "ID;Url\na;x\nb;y",
            "id\turl\na\tx\nb\ty", "id|url\na|x\nb|y", "sep=;\nid;url\na;x\nb;y", "url,id\nx,a\ny,b",
            " id , url \n a , x \n b , y ", "id, url\na, \"x\"\nb, \"y\"", "id,url,note\na,x,old\nb,y,",
            "id,url,\na,x,\nb,y,", "\n\nid,url\n\na,x\n,\n\nb,y\n,\n", "Our sites\n\nid,url\na,x\nb,y",
            "\"id\",\"url\"\n\"a\",\"x\"\n\"b\",\"y\"" })
    void theSameTableIsReadInEveryForm(String text) {
        assertThat(read(text)).containsExactly(List.of("a", "x"), List.of("b", "y"));
    }

    @ParameterizedTest
    @ValueSource(chars = { ',', ';', '\t', '|' })
    void quotingWorksWithEverySeparator(char separator) {
        for (String text : List.of("'id'_'url'\r\n'a_b'_'x'\r\n", "id_url\n'a_b'_x", "'Our sites'_\nid_url\n'a_b'_x",
                "'id'_'note'_'url'\n'a_b'__'x'", "note_id_url\n_'a_b'_x")) {
            assertThat(read(text.replace('\'', '"').replace('_', separator))).as(text)
                .containsExactly(List.of("a" + separator + "b", "x"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = { "id,url,note\na,x,\nb,y,\"oops\nc,z,\n", "id;url\na;x\n\"b\"c;y\n" })
    void strayQuoteIsRejected(String text) {
        assertThatExceptionOfType(InvalidInputException.class).isThrownBy(() -> read(text))
            .withMessageContainingAll("after line 2: ", "a quote at both ends");
    }

    @Test
    void duplicateColumnsAreRejected() {
        assertThatExceptionOfType(InvalidInputException.class).isThrownBy(() -> read("id,url,URL\na,x,y"))
            .withMessage("line 1: duplicate column url. Remove one of the two.");
        byte[] file = "id,url,interval,tags,tags\na,self:/,1s,x,y".getBytes(StandardCharsets.UTF_8);
        assertThatExceptionOfType(InvalidInputException.class).isThrownBy(() -> MonitorBatch.ofCsv(file, null))
            .withMessage("header: duplicate column tags. Remove one of the two.");
    }

    @Test
    void quotedFieldsHoldSeparatorsLineBreaksAndDoubledQuotes() {
        assertThat(read("id,url\n\"a,b\",\"say \"\"hi\"\"\r\nnow\"\n"))
            .containsExactly(List.of("a,b", "say \"hi\"\r\nnow"));
    }

    @Test
    void linesAreCountedWhereRowsBegin() {
        assertThat(parse("id,url\n\"b\nb\nb\",x\n\nc,y\n").rows()).extracting(Csv.Row::line).containsExactly(2, 6);
    }

    @ParameterizedTest
    @ValueSource(strings = { "", "\n", "id,link\na,x", "\"id\";\"link\"", "name,url\n\"a\",x", "a,x\nb,y" })
    void aHeaderIsNeeded(String text) {
        assertThatExceptionOfType(InvalidInputException.class).isThrownBy(() -> parse(text))
            .withMessage("line 1: '" + text.lines().findFirst().orElse("")
                    + "' (expected: a header with the columns id,url)");
    }

    @ParameterizedTest
    @ValueSource(strings = { "Our sites\n\nid,link\na,x", "Our sites;\n;\n\"ID\";\"link\"\na;x",
            "Our sites,,\n\nname,link\na,x,y", "Sites, by region\r\r\nlink\tid\r\na\tx" })
    void wrongHeaderIsFoundBelowATitle(String text) {
        assertThatExceptionOfType(InvalidInputException.class).isThrownBy(() -> parse(text))
            .withMessageStartingWith("line 3: '" + text.lines().toList().get(2) + "' (expected: a header");
    }

    @ParameterizedTest
    @ValueSource(strings = { "UTF-8", "UTF-16LE", "UTF-16BE" })
    void byteOrderMarkIsNoPartOfTheHeader(Charset charset) {
        byte[] file = "\uFEFFid;url\nZürich 東京;x".getBytes(charset);
        assertThat(fields(Csv.read(file, charset, COLUMNS))).containsExactly(List.of("Zürich 東京", "x"));
    }

    @Test
    void replacementCharacterIsValidText() {
        assertThat(read("Sites \uFFFD\nid,url,note \uFFFD\na,x,caf\uFFFD\nb\uFFFD,y,"))
            .containsExactly(List.of("a", "x"), List.of("b\uFFFD", "y"));
    }

    @ParameterizedTest
    @CsvSource({ "ISO-8859-1, 2", "UTF-16, 1", "UTF-16LE, 2", "UTF-16BE, 2" })
    void otherEncodingsMustBeDeclared(Charset charset, int line) {
        byte[] file = "id,url\nZürich,x".getBytes(charset);
        assertThat(fields(Csv.read(file, charset, COLUMNS))).containsExactly(List.of("Zürich", "x"));
        assertThatExceptionOfType(InvalidInputException.class)
            .isThrownBy(() -> Csv.read(file, StandardCharsets.UTF_8, COLUMNS))
            .withMessageContainingAll("line " + line + ": wrong encoding", "\"CSV UTF-8\"", "charset=windows-1252");
    }

}
