package io.processhub.internal.support.json;

/**
 * Data that follows a JSON value as whitespace. Stored replies and arguments may lack it,
 * and a JSON parser ignores it. A trailer is its marker, followed by a space for each bit
 * that is 0 and a tab for each 1.
 */
enum JsonTrailer {

    /**
     * The type ID of an enum constant whose text does not identify its enum. In stored
     * replies, it can also be a zero byte, which has no meaning.
     */
    TYPE('\n'),

    /** The {@link ListOrder} and the user of the call that a stored reply belongs to. */
    REQUEST('\r');

    private final char marker;

    JsonTrailer(char marker) {
        this.marker = marker;
    }

    String append(String json, byte[] data) {
        StringBuilder text = new StringBuilder(json).append(this.marker);
        for (int bit = 0; bit < data.length * Byte.SIZE; bit++) {
            text.append((((data[bit / Byte.SIZE] >> (bit % Byte.SIZE)) & 1) == 0) ? ' ' : '\t');
        }
        return text.toString();
    }

    /** Return the data, which is empty if the text does not have this trailer. */
    byte[] read(String json) {
        int start = json.indexOf(this.marker, json.stripTrailing().length()) + 1;
        int end = start;
        while (start > 0 && end < json.length() && (json.charAt(end) == ' ' || json.charAt(end) == '\t')) {
            end++;
        }
        byte[] data = new byte[(end - start) / Byte.SIZE];
        for (int bit = 0; bit < data.length * Byte.SIZE; bit++) {
            if (json.charAt(start + bit) == '\t') {
                data[bit / Byte.SIZE] |= (byte) (1 << (bit % Byte.SIZE));
            }
        }
        return data;
    }

}
