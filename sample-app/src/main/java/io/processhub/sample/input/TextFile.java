package io.processhub.sample.input;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

import org.jspecify.annotations.Nullable;

/**
 * Decodes an uploaded text file, using the encoding indicated by its first bytes or,
 * failing that, by its content type.
 */
final class TextFile {

    private TextFile() {
    }

    /**
     * Decode a file.
     * @param declared the declared charset, or {@code null} to assume UTF-8
     * @throws InvalidInputException if the file is not valid in that charset
     */
    static String read(byte[] file, @Nullable Charset declared) {
        Charset charset = detectCharset(file, (declared != null) ? declared : StandardCharsets.UTF_8);
        try {
            String text = charset.newDecoder().decode(ByteBuffer.wrap(file)).toString();
            return text.startsWith("\uFEFF") ? text.substring(1) : text;
        }
        catch (CharacterCodingException ex) {
            throw new InvalidInputException(
                    "file: not valid " + charset + ". Save the file as \"CSV UTF-8\", or specify its"
                            + " encoding in the Content-Type header, such as text/csv; charset=windows-1252.");
        }
    }

    /**
     * Detect the charset from a byte order mark. Without one, UTF-16 is recognized by the
     * zero byte next to the first letter of the header.
     */
    private static Charset detectCharset(byte[] file, Charset otherwise) {
        if (file.length < 2) {
            return otherwise;
        }
        int first = Byte.toUnsignedInt(file[0]);
        int second = Byte.toUnsignedInt(file[1]);
        if (first == 0xFE && second == 0xFF || first == 0) {
            return StandardCharsets.UTF_16BE;
        }
        if (first == 0xFF && second == 0xFE || second == 0) {
            return StandardCharsets.UTF_16LE;
        }
        return (first == 0xEF && second == 0xBB) ? StandardCharsets.UTF_8 : otherwise;
    }

}
