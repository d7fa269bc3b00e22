package io.processhub;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.Map;

import org.jspecify.annotations.Nullable;

/**
 * Declares the version of a state class. A class without this annotation has version 1.
 * Later versions are stored as the JSON property {@code "@version"}. A member rejects a
 * state that is newer than it can read, and leaves it intact.
 * <p>
 * This class reads the states of version 1 through a {@link Migration}:
 *
 * <pre>
 * &#64;StateVersion(value = 2, migration = FromVersion1.class)
 * record Balance(long amount) {}
 * </pre>
 * <p>
 * Adding a field needs no new version. See {@code docs/reference/serialization.md} for
 * added, removed and renamed fields, and for states that cannot be read.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface StateVersion {

    /**
     * The version that this class represents, and that the hub writes.
     * @return the version, starting at 1
     */
    int value();

    /**
     * Converts the JSON of other versions. The class needs a no-argument constructor.
     * @return the migration; by default, other versions are read unchanged
     */
    Class<? extends Migration> migration() default Migration.class;

    /**
     * The newest version that the migration can convert. Deploy this before any member
     * writes that version, so that the following deployment can be rolled back.
     * @return the version; by default, {@link #value()}
     */
    int readsUpTo() default 0;

    /** Converts a stored state to the version of its class. Must be thread-safe. */
    @FunctionalInterface
    interface Migration {

        /**
         * Convert a state in place. The result is stored only when the child next changes
         * its state.
         * @param storedVersion the version of the stored state, which differs from that
         * of the class
         * @param json the stored properties. Objects are maps, arrays are lists, and
         * numbers are {@code Long}, {@code BigInteger} or {@code BigDecimal}.
         */
        void migrate(int storedVersion, Map<String, @Nullable Object> json);

    }

}
