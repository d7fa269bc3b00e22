package io.processhub.internal.json;

import java.util.BitSet;
import java.util.Collections;
import java.util.stream.Stream;

/** Values that JSON cannot carry. */
final class RefusedValues {

    private RefusedValues() {
    }

    /** Nothing of these would arrive. */
    static Stream<Object> all() {
        BitSet bits = new BitSet();
        bits.set(3);
        return Stream.of(bits, new Secret("x"), Collections.singletonList(new Secret("y")), new Sealed("z"));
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

    /** Shows something, and cannot be given it. */
    static final class Sealed {

        private final String text;

        Sealed() {
            this("");
        }

        Sealed(String text) {
            this.text = text;
        }

        public int getLength() {
            return this.text.length();
        }

    }

}
