package io.processhub;

import java.lang.reflect.Type;

/**
 * Converts the state of children to and from bytes. The bytes may be read on another
 * member, and by a later version of the application.
 * <p>
 * A bean of this type replaces the built-in JSON serializer. All members must use the
 * same serializer, and it must be thread-safe.
 * <p>
 * A custom serializer must handle versions and unknown fields itself. The hub checks only
 * readability where you define the format: with a {@code StateSerializer}, a custom
 * Jackson serializer, {@code @JsonValue} or {@code @JsonFormat}. The same applies to a
 * state that another thread modifies during the save.
 *
 * <h2>The built-in JSON format</h2>
 * <p>
 * The following rules apply to state, and also to arguments, messages and replies, which
 * are always JSON.
 * <p>
 * Numbers, strings, enums, all {@code java.time} types, {@code UUID}, {@code URI},
 * {@code DataSize}, {@code Optional}, arrays, collections, maps, and records of these
 * arrive unchanged: {@code 1.50} stays {@code 1.50}, and a number can have a million
 * digits. So do Kotlin data classes (including default values), value classes, sealed
 * types and {@code Pair}, if {@code tools.jackson.module:jackson-module-kotlin} is on the
 * classpath. A value of a sealed interface keeps its concrete type, also in a list. An
 * interface that is not sealed needs Jackson's {@code @JsonTypeInfo} and
 * {@code @JsonSubTypes}.
 * <p>
 * A value declared as {@code Set} or {@code Map} arrives as a {@code LinkedHashSet} or
 * {@code LinkedHashMap}, in the same order. To keep sorting new elements, declare
 * {@code SortedSet} or {@code SortedMap}. A value declared as {@code Object}, also in a
 * map, arrives as a {@code String}, {@code Boolean}, {@code List} or {@code Map}, or as
 * the smallest number type that holds it exactly. A {@code BigDecimal} or
 * {@code BigInteger} keeps its class and its digits, even if it is declared as
 * {@code Object} or {@code Number}.
 * <p>
 * A {@code Calendar} arrives in UTC; to keep the zone, use {@code ZonedDateTime}. A
 * relative path or file stays relative, so each member resolves it against its own
 * directory. Several references to one object arrive as separate copies, unless the class
 * has {@code @JsonIdentityInfo}.
 * <p>
 * A class needs getters, and either setters or a {@code @JsonCreator} constructor. The
 * properties that the getters expose are transferred. A final mutable collection,
 * {@code AtomicLong}, {@code AtomicInteger} or {@code AtomicBoolean} needs only a getter
 * with the name of its field. Properties excluded with {@code @JsonIgnore},
 * {@code @JsonIgnoreProperties} or {@code access = WRITE_ONLY} are not transferred, even
 * within one member.
 * <p>
 * An object in which Jackson finds no property, such as a {@code BitSet}, is rejected if
 * it holds data. An object that holds no data, such as an empty marker message, needs no
 * Jackson properties. The hub accepts the object if its fields equal those of a newly
 * constructed instance. The receiver gets a new instance.
 * <p>
 * Records can be map keys, even with several components. JSON allows only strings as map
 * keys, so a record that is a key is converted to a string. Normally, that string holds
 * the record's JSON, such as {@code {"code":"x"}} for {@code record Isin(String code)}.
 * If a constructor can recreate the record from its {@code toString()} value, that value
 * is used instead.
 * <p>
 * Arguments that are declared in the configuration are bound like Spring Boot
 * configuration properties. Unlike arguments passed in code, they cannot use sealed types
 * or Kotlin value classes. If you pass a child's arguments as a map or as JSON, give a
 * value for every primitive number, such as an {@code int}. A missing value is rejected
 * instead of becoming zero.
 * <p>
 * A state is rejected if a sorted collection or priority queue in it would lose its
 * comparator. Use a list, or a final field that is initialized with the comparator and
 * has a getter but no setter. A map key that contains half of a surrogate pair is also
 * rejected, so truncate strings at a code point boundary.
 *
 * <h2>Values without a declared type</h2>
 * <p>
 * Only a state must keep its comparators and the classes of values declared as
 * {@code Object}. In an argument or reply, a record that is declared as {@code Object}
 * arrives as a {@code Map}, and an enum constant as a {@code String}.
 * <p>
 * The wildcard in {@code Reply<?>} has the bound of its type parameter. If JSON cannot be
 * read as that bound, as with {@code Comparable}, the value is rejected in a field. In a
 * parameter or return type, the wildcard then counts as {@code Object}.
 * <p>
 * In a collection that is declared as {@code Object}, an enum constant is sent as text
 * and can arrive as another enum's constant of that name. To prevent that, put the
 * collection in a record that declares its element type.
 *
 * <h2>Kotlin types</h2>
 * <p>
 * Data classes, enums, sealed types (also generic ones), {@code data object}, nullable
 * types, collections, arrays, {@code Pair}, {@code Triple}, value classes, unsigned
 * numbers and {@code kotlin.time.Duration} are supported. A {@code Sequence}, or a
 * {@code Flow} as a reply, is sent with all its elements, so it must be finite.
 * <p>
 * A state that holds your own class as {@code Any} is rejected. In an argument or reply,
 * your class arrives as a {@code Map}, and a small {@code Long} as an {@code Int}. The
 * following are also rejected:
 * <ul>
 * <li>An unset {@code lateinit}, or a map key whose value class holds null.</li>
 * <li>{@code Lazy} and functions. Use a {@code List} or the computed value.</li>
 * <li>An {@code object} with a {@code var}, or a class with an {@code internal} property
 * or a private one outside its constructor. Use a data class.</li>
 * <li>A value class whose content is a type parameter. As a function's parameter or
 * result, it is accepted only if the content is a {@code String}, {@code Int},
 * {@code Double} or {@code Boolean}. As a property, it is accepted only if the content
 * arrives as the same class. Use a data class.</li>
 * <li>Your own class in a type such as {@code Either<*, *>} or
 * {@code Either<Nothing, Long>}. The JVM omits all type arguments of a declaration with
 * {@code Nothing}, so they count as {@code Any}. Declare actual types.</li>
 * <li>Your own class in a subtype's own type parameter, as in
 * {@code Failed<E> : Outcome<Nothing>}, because no declaration determines that parameter.
 * Use a type parameter of the sealed type.</li>
 * </ul>
 *
 * @see Handover
 */
public interface StateSerializer {

    /**
     * Prepare to write or read states of the given type for the first time on this
     * member. This method is called while the children are still running, so that
     * one-time initialization does not delay a handover. The default implementation does
     * nothing.
     * @param type the state type of a child's {@link Handover}
     * @throws Exception if the type is not supported; the hub ignores the exception
     */
    default void prepare(Type type) throws Exception {
        // An implementation without caches has nothing to prepare.
    }

    /**
     * Serialize a state.
     * @param state the state to serialize
     * @return the bytes, which must not be modified afterwards
     * @throws Exception if the state cannot be serialized
     */
    byte[] serialize(Object state) throws Exception;

    /**
     * Serialize a state whose declared type is known. The default implementation ignores
     * the type and delegates to {@link #serialize(Object)}.
     * @param state the state to serialize
     * @param type the state type of the child's {@link Handover}
     * @return the bytes, which must not be modified afterwards
     * @throws Exception if the state cannot be serialized
     */
    default byte[] serialize(Object state, Type type) throws Exception {
        return serialize(state);
    }

    /**
     * Deserialize a state.
     * @param bytes the serialized state
     * @param type the state type of the child's {@link Handover}
     * @return the state, never {@code null}
     * @throws Exception if the bytes cannot be read as that type
     */
    Object deserialize(byte[] bytes, Type type) throws Exception;

}
