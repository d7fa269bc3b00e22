package io.processhub.internal.autoconfigure.properties;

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
 * Text of settings as it was meant: without blanks around it, without quotes, and in the
 * right encoding.
 */
final class LegibleText {

    private static final Charset WINDOWS = Charset.forName("windows-1252");

    /** Blanks of all kinds, and marks that nobody sees. */
    private static final Pattern AROUND = Pattern.compile("^[\\s\\h\\uFEFF\\u200B]+|[\\s\\h\\uFEFF\\u200B]+$");

    private static final Pattern QUOTED = Pattern.compile("([\"'`])(.*)\\1|[“”„](.*)[“”]|[‘’‚](.*)[‘’]",
            Pattern.DOTALL);

    /** What stands behind a value as if it were a comment. */
    private static final Pattern COMMENT = Pattern.compile("\\s#.*", Pattern.DOTALL);

    /** In free text, such as {@code Slack #feeds}, only with a blank on both sides. */
    private static final Pattern COMMENT_OF_TEXT = Pattern.compile("\\s#\\s.*", Pattern.DOTALL);

    private LegibleText() {
    }

    /**
     * Text of a setting of ours, without blanks around it.
     * @throws IllegalArgumentException if it has quotes, or was read in another encoding
     * than it was written in
     */
    static String of(String text) {
        String plain = AROUND.matcher(text).replaceAll("");
        if (QUOTED.matcher(plain).matches()) {
            throw new IllegalArgumentException("the quotes would be a part of it (expected: "
                    + plain.substring(1, plain.length() - 1) + " without quotes)");
        }
        requireEncoding(plain);
        return plain;
    }

    /**
     * Finds out whether a comment became a part of the value: only YAML has them behind
     * one.
     * @param free whether people write there what they like
     * @throws IllegalArgumentException if it did
     */
    static void requireNoComment(String text, boolean free) {
        Matcher comment = (free ? COMMENT_OF_TEXT : COMMENT).matcher(text);
        if (comment.find()) {
            throw new IllegalArgumentException("the comment would be a part of it (expected: "
                    + text.substring(0, comment.start()).strip() + ", and the comment in a line of its own)");
        }
    }

    /**
     * Finds out whether text was read in the encoding in which it was written.
     * @throws IllegalArgumentException if it was not
     */
    static void requireEncoding(String text) {
        String meant = meant(text);
        if (meant != null) {
            throw new IllegalArgumentException("'" + meant + "' was read in the wrong encoding (expected: "
                    + escaped(meant) + " in a .properties file, or a YAML file in UTF-8)");
        }
        if (text.contains("\uFFFD")) {
            throw new IllegalArgumentException("characters were lost (expected: a file in UTF-8)");
        }
    }

    /**
     * What stands there if each of the characters is one byte of UTF-8; null otherwise.
     */
    private static @Nullable String meant(String text) {
        if (text.chars().allMatch((character) -> character < 0x80)) {
            return null;
        }
        for (Charset mistaken : List.of(StandardCharsets.ISO_8859_1, WINDOWS)) {
            try {
                ByteBuffer bytes = mistaken.newEncoder().encode(CharBuffer.wrap(text));
                return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
            }
            catch (CharacterCodingException ex) {
                // it is what it says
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
