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
 * Adding a field to a {@link State} needs no new version: an older release keeps the
 * fields that it does not know when it writes. A renamed field needs a migration. The
 * same rules apply to a {@link Handover}.
 * <p>
 * If a stored state cannot be read, for example after an upgrade, the child fails with an
 * error that gives the reason. The hub retains the state for an application version that
 * can read it. To discard the state, stop the child and start it again, or override
 * {@code Handover.beginsWithout} to return {@code true}. An entity can be repaired or
 * deleted.
 *
 * <h2>How unknown fields are kept</h2>
 * <p>
 * Unknown fields stay with the state itself, with an object whose property {@code id} is
 * unchanged, and with an unchanged object that moves. An object without an {@code id}
 * also keeps them if it stays under its key in a map. Any other object counts as replaced
 * in the following cases. It then loses its unknown fields, and a warning names the path.
 * <ul>
 * <li>It has several fields, and all of them change, as in a {@code Position(lat, lon)}.
 * Fields that were {@code null} do not count if two others had values.</li>
 * <li>It changes while it moves, or as an element of a collection.</li>
 * <li>The write is ambiguous. For example, it removes one of two equal objects, or swaps
 * two that differ in only one field.</li>
 * </ul>
 * <p>
 * In a map, values that only exchange their keys and differ in several fields count as
 * moved. An object of another class is always a replacement. If the {@code id} changes,
 * the nested objects count as replaced too. Clearing or repairing the state deletes all
 * unknown fields. Jackson's {@code ignoreUnknown = true} has no effect.
 * <p>
 * Several updates in one call count as one write, which is slower if thousands of objects
 * have unknown fields. A write that omits a known field beside an unknown one, as
 * {@code @JsonInclude(NON_NULL)} does, is rejected as a possible rename.
 * <p>
 * A member rejects the whole state in the following cases. Calls to that child then fail
 * with the cause, and the state stays intact.
 * <ul>
 * <li>The state has an unknown field and also lacks a known one, because a field may have
 * been renamed or moved to another object.</li>
 * <li>The state has a newer version than the member can read, or an unknown field is left
 * after a migration.</li>
 * <li>The state has an unknown enum constant or sealed subtype.</li>
 * </ul>
 *
 * <h2>Values sent between application versions</h2>
 * <p>
 * A receiver ignores a property that only the sender's newer version has. However, a
 * {@code State} keeps it, a stored message waits for a version that can read it, and
 * {@code tell} and {@code ask} are rejected if the value is a subclass.
 * <p>
 * A property that the sender's older version lacks arrives as {@code null}, zero or
 * {@code false}. To reject the value instead, use {@code @JsonProperty(required = true)}.
 * <p>
 * If an object has an unknown property and also lacks one, a call's argument or reply, or
 * a child's arguments, are rejected, because a field may have been renamed. Add
 * {@code @JsonAlias}, or name the property in {@code @JsonIgnoreProperties}.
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
