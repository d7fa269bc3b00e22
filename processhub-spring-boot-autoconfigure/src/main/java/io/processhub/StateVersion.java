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
 *
 * <h2>Changes to stored classes</h2>
 * <p>
 * Moving any class, or renaming one that is not a sealed subtype, does not affect stored
 * state. A moved subtype is found by its simple name, which must be unique within the
 * sealed type.
 * <p>
 * If a stored state cannot be read, for example after an upgrade, the child fails with an
 * error that gives the reason. The hub retains the state for an application version that
 * can read it. To discard the state, stop the child and start it again, or override
 * {@code Handover.beginsWithout} to return {@code true}. An entity can be repaired or
 * deleted.
 *
 * <h2>Stored fields that a release does not know</h2>
 * <p>
 * The manual's page on serialization says what happens to an added, removed or renamed
 * field. Several updates in one call count as one write, which is slower if thousands of
 * objects have unknown fields. An object with another class, {@code id} or map key is
 * another object. Clearing or repairing the state deletes all unknown fields.
 * <p>
 * A write that omits a known field beside an unknown one, as
 * {@code @JsonInclude(NON_NULL)} does, is rejected as a possible rename. A state is
 * unreadable if it has an unknown enum constant or sealed subtype, or if a migration
 * leaves an unknown field.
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
