package io.processhub.internal.support.json;

import java.util.BitSet;
import java.util.Collections;
import java.util.stream.Stream;

/** Values that cannot be represented as JSON. */
final class LossyValues {

    private LossyValues() {
    }

    /** Return values that would lose all their data in a round trip. */
    static Stream<Object> all() {
        BitSet bits = new BitSet();
        bits.set(3);
        return Stream.of(bits, new Secret("x"), Collections.singletonList(new Secret("y")), new GetterOnly("z"));
    }

    static final class Secret {

        final String text;

        Secret(String text) {
            this.text = text;
        }

        @Override
        public String toString() {
            return this.text;
        }

    }

    /** Has a getter, but no way for Jackson to set its field. */
    static final class GetterOnly {

        private final String text;

        GetterOnly() {
            this("");
        }

        GetterOnly(String text) {
            this.text = text;
        }

        public int getLength() {
            return this.text.length();
        }

    }

}
