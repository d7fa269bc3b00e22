package io.processhub;

/**
 * The arguments of a child as JSON, which is the form in which they are transferred and
 * stored in the registry.
 *
 * @param text the JSON text
 */
public record Json(String text) {

    /** The JSON {@code null} value, which represents the absence of arguments. */
    public static final Json NULL = new Json("null");

    @Override
    public String toString() {
        return this.text;
    }

}
