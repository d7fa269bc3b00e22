package io.processhub.sample.input;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

import org.jspecify.annotations.Nullable;

/**
 * Text that somebody uploads, in the encoding that it says: by its first bytes, or by its
 * media type.
 */
final class TextFile {

    private TextFile() {
    }

    /**
     * The text of a file.
     * @param declared encoding that the caller names, null if it names none: UTF-8 then
     * @throws InvalidInputException if it is in another one
     */
    static String read(byte[] file, @Nullable Charset declared) {
        Charset charset = marked(file, (declared != null) ? declared : StandardCharsets.UTF_8);
        try {
            String text = charset.newDecoder().decode(ByteBuffer.wrap(file)).toString();
            return text.startsWith("\uFEFF") ? text.substring(1) : text;
        }
        catch (CharacterCodingException ex) {
            throw new InvalidInputException(
                    "file: not in " + charset + " (expected: a file saved as \"CSV UTF-8\", or its"
                            + " encoding in the media type, such as text/csv; charset=windows-1252)");
        }
    }

    /** UTF-16 begins with a mark, or has a zero beside each letter of the header. */
    private static Charset marked(byte[] file, Charset otherwise) {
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
