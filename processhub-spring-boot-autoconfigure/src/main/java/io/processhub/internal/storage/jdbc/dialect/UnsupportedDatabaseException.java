package io.processhub.internal.storage.jdbc.dialect;

import java.io.Serial;

/** Thrown when the application's database product is not supported. */
public final class UnsupportedDatabaseException extends RuntimeException {

    @Serial
    private static final long serialVersionUID = 1L;

    /**
     * Create an exception for a database product.
     * @param product the name of the unsupported product
     * @param supported a description of the supported products
     */
    public UnsupportedDatabaseException(String product, String supported) {
        super("the database " + product + " is not supported (expected: " + supported + ")");
    }

}
