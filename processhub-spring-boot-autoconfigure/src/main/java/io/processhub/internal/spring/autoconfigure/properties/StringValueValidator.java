package io.processhub.internal.spring.autoconfigure.properties;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

/**
 * Ensures that a string property has its intended value: without surrounding whitespace,
 * without quotes, and decoded with the correct charset.
 */
final class StringValueValidator {

    private static final Charset WINDOWS = Charset.forName("windows-1252");

    /** Leading and trailing whitespace of any kind, including invisible characters. */
    private static final Pattern AROUND = Pattern.compile("^[\\s\\h\\uFEFF\\u200B]+|[\\s\\h\\uFEFF\\u200B]+$");

    private static final Pattern QUOTED = Pattern.compile("([\"'`])(.*)\\1|[“”„](.*)[“”]|[‘’‚](.*)[‘’]",
            Pattern.DOTALL);

    /** Trailing text that looks like a comment. */
    private static final Pattern COMMENT = Pattern.compile("\\s#.*", Pattern.DOTALL);

    /**
     * Matches a trailing comment in free text. The # sign must have whitespace on both
     * sides, so that text such as {@code Slack #feeds} is accepted.
     */
    private static final Pattern COMMENT_OF_TEXT = Pattern.compile("\\s#\\s.*", Pattern.DOTALL);

    private StringValueValidator() {
    }

    /**
     * Return the value of a hub property without surrounding whitespace.
     * @throws IllegalArgumentException if it is quoted, or was decoded with the wrong
     * charset
     */
    static String of(String text) {
        String plain = AROUND.matcher(text).replaceAll("");
        if (QUOTED.matcher(plain).matches()) {
            throw new IllegalArgumentException("The quotes would become part of the value. Write "
                    + plain.substring(1, plain.length() - 1) + " without quotes.");
        }
        requireEncoding(plain);
        return plain;
    }

    /**
     * Check that the value does not contain a trailing comment, which only YAML supports.
     * @param free whether the property holds free text
     * @throws IllegalArgumentException if it contains a comment
     */
    static void requireNoComment(String text, boolean free) {
        Matcher comment = (free ? COMMENT_OF_TEXT : COMMENT).matcher(text);
        if (comment.find()) {
            throw new IllegalArgumentException("The trailing # comment would become part of the value. Write only "
                    + text.substring(0, comment.start()).strip() + ", and move the comment to a separate line.");
        }
    }

    /**
     * Check that the text was decoded with the charset in which it was written.
     * @throws IllegalArgumentException if it was not
     */
    static void requireEncoding(String text) {
        String meant = decodeAsUtf8(text);
        if (meant != null) {
            throw new IllegalArgumentException("'" + meant + "' was read in the wrong encoding. Write " + escaped(meant)
                    + " in a .properties file, or use a YAML file in UTF-8.");
        }
        if (text.contains("\uFFFD")) {
            throw new IllegalArgumentException("Some characters could not be decoded. Save the file in UTF-8.");
        }
    }

    /**
     * Return the intended text if the characters are UTF-8 bytes that were decoded with a
     * single-byte charset, or {@code null} otherwise.
     */
    private static @Nullable String decodeAsUtf8(String text) {
        if (text.chars().allMatch((character) -> character < 0x80)) {
            return null;
        }
        for (Charset mistaken : List.of(StandardCharsets.ISO_8859_1, WINDOWS)) {
            try {
                ByteBuffer bytes = mistaken.newEncoder().encode(CharBuffer.wrap(text));
                return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
            }
            catch (CharacterCodingException ex) {
                // This charset does not explain the text. Try the next one.
            }
        }
        return null;
    }

    private static String escaped(String text) {
        StringBuilder escaped = new StringBuilder();
        text.chars()
            .forEach((character) -> escaped
                .append((character < 0x80) ? String.valueOf((char) character) : "\\u%04x".formatted(character)));
        return escaped.toString();
    }

}
