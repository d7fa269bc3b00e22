package io.processhub;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;

import io.processhub.internal.Values;
import org.jspecify.annotations.Nullable;

/**
 * The description of a child. A spec is immutable, so methods such as
 * {@link #tag(String)} return a modified copy. <pre class="code">
 * ChildSpec.of("EUR/USD", PriceFeed.class, args).tag("fx").replicas(2)
 * </pre>
 *
 * @param key the ID of the child
 * @param type the child type, as declared by {@link HubProcess#value()}
 * @param args the arguments, which are {@link Json} in a spec from the registry
 * @param tags the tags by which {@link ProcessHubOperations#withTag} finds the child
 * @param metadata application-defined key-value pairs
 * @param restart the restart policy, or {@code null} to use the hub's policy
 * @param shutdown the grace period in which the child must end after a stop request
 * @param placement the constraints on the members that may run the child
 */
public record ChildSpec(ChildKey key, String type, @Nullable Object args, Set<String> tags,
        Map<String, String> metadata, @Nullable RestartPolicy restart, Duration shutdown, Placement placement) {

    /** The default grace period, 5 seconds. */
    public static final Duration DEFAULT_SHUTDOWN = Duration.ofSeconds(5);

    static final String DECLARED_PAUSE = "processhub.declared-pause";

    private static final String REPLICAS_METADATA = "processhub.replicas";

    private static final int MAX_REPLICAS = 100;

    /**
     * Create a spec with sorted, unmodifiable copies of the tags and metadata.
     * @throws IllegalArgumentException if the type is blank, the grace period is out of
     * range, or a tag or metadata value contains a NUL character or an unpaired surrogate
     */
    public ChildSpec {
        if (type == null || type.isBlank()) {
            throw new IllegalArgumentException(
                    "type of child '" + key + "': " + type + " (expected: the value of a @HubProcess annotation)");
        }
        if (!DEFAULT_SHUTDOWN.equals(shutdown)) {
            Values.requirePositive("shutdown of child '" + key + "'", shutdown);
        }
        tags = Values.sorted(tags);
        metadata = Values.sorted(metadata);
    }

    /**
     * Create a spec for a child whose type is given by name. The arguments are
     * {@code null}, {@link Json}, or any object that can be bound to the type's
     * arguments.
     * @throws IllegalArgumentException if the ID is not a valid {@link ChildKey}, or the
     * type is blank
     */
    public static ChildSpec of(String id, String type, @Nullable Object args) {
        return new ChildSpec(ChildKey.of(id), type, args, Set.of(), Map.of(), null, DEFAULT_SHUTDOWN,
                Placement.ANYWHERE);
    }

    /**
     * Create a spec for a child that takes arguments.
     * @throws IllegalArgumentException if the ID is not a valid {@link ChildKey}, or the
     * class is not annotated with {@link HubProcess}
     */
    public static <A> ChildSpec of(String id, Class<? extends ChildProcess<A>> type, A args) {
        return of(id, typeName(type), args);
    }

    /**
     * Create a spec for a child that takes no arguments, or that has no {@code run}
     * method and receives them through {@link #args(Object)}.
     * @throws IllegalArgumentException if the ID is not a valid {@link ChildKey}, or the
     * class is not annotated with {@link HubProcess}
     */
    public static ChildSpec of(String id, Class<?> type) {
        return of(id, typeName(type), (Object) null);
    }

    private static String typeName(Class<?> type) {
        HubProcess own = type.getAnnotation(HubProcess.class);
        return (own != null) ? own.value()
                : Arrays.stream(type.getAnnotations())
                    .flatMap((annotation) -> composedName(annotation).stream())
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException(
                            "child type: " + type.getName() + " (expected: a class annotated with @HubProcess)"));
    }

    /**
     * Return the type name of an annotation that is meta-annotated with
     * {@link HubProcess}: the value of the meta-annotation or, if that is empty, the
     * annotation's own {@code value} attribute.
     */
    private static Optional<String> composedName(Annotation annotation) {
        HubProcess carried = annotation.annotationType().getAnnotation(HubProcess.class);
        if (carried == null || !carried.value().isEmpty()) {
            return Optional.ofNullable(carried).map(HubProcess::value);
        }
        try {
            Method value = annotation.annotationType().getDeclaredMethod("value");
            value.setAccessible(true);
            return Optional.of(String.valueOf(value.invoke(annotation)));
        }
        catch (ReflectiveOperationException ex) {
            return Optional.empty();
        }
    }

    /** Return a copy of this spec with an additional tag. */
    public ChildSpec tag(String tag) {
        Set<String> more = new LinkedHashSet<>(this.tags);
        more.add(tag);
        return new ChildSpec(this.key, this.type, this.args, more, this.metadata, this.restart, this.shutdown,
                this.placement);
    }

    /** Return a copy of this spec with a metadata entry added or replaced. */
    public ChildSpec metadata(String name, String value) {
        Map<String, String> more = new TreeMap<>(this.metadata);
        more.put(name, value);
        return new ChildSpec(this.key, this.type, this.args, this.tags, more, this.restart, this.shutdown,
                this.placement);
    }

    /**
     * Return a copy of this spec that declares whether its child is paused, typically in
     * a {@link ChildSource}. This is independent of {@link ProcessHubOperations#pause}:
     * the child runs only while neither kind of pause applies.
     */
    public ChildSpec paused(boolean paused) {
        Map<String, String> changed = new TreeMap<>(this.metadata);
        changed.compute(DECLARED_PAUSE, (_, _) -> paused ? "true" : null);
        return new ChildSpec(this.key, this.type, this.args, this.tags, changed, this.restart, this.shutdown,
                this.placement);
    }

    /** Return a copy of this spec with the given arguments, which may be null. */
    public ChildSpec args(@Nullable Object args) {
        return new ChildSpec(this.key, this.type, args, this.tags, this.metadata, this.restart, this.shutdown,
                this.placement);
    }

    /** Return a copy of this spec with its own restart policy. */
    public ChildSpec restart(RestartPolicy restart) {
        return new ChildSpec(this.key, this.type, this.args, this.tags, this.metadata, restart, this.shutdown,
                this.placement);
    }

    /**
     * Return a copy of this spec with its own number of replicas, including the active
     * one. A standby also executes {@code run}, so the child must call
     * {@link ChildContext#awaitActiveRole()} before it does its work.
     * @throws IllegalArgumentException if the number is not from 1 to 100
     */
    public ChildSpec replicas(int replicas) {
        Values.check(replicas >= 1 && replicas <= MAX_REPLICAS, "replicas", replicas,
                "1 to " + MAX_REPLICAS + " for child '" + this.key + "'");
        return metadata(REPLICAS_METADATA, Integer.toString(replicas));
    }

    /** Return the child's own number of replicas, or empty if the hub's applies. */
    public OptionalInt replicas() {
        String text = this.metadata.get(REPLICAS_METADATA);
        try {
            return (text != null) ? OptionalInt.of(Math.clamp(Integer.parseInt(text), 1, MAX_REPLICAS))
                    : OptionalInt.empty();
        }
        catch (NumberFormatException ex) {
            return OptionalInt.empty();
        }
    }

    /**
     * Return a copy of this spec with the given grace period.
     * @throws IllegalArgumentException if the duration is not positive or exceeds 365
     * days
     */
    public ChildSpec shutdown(Duration shutdown) {
        return new ChildSpec(this.key, this.type, this.args, this.tags, this.metadata, this.restart, shutdown,
                this.placement);
    }

    /**
     * Return a copy of this spec whose child runs only on members with the given label.
     * If several labels are required, a member must have all of them.
     */
    public ChildSpec requireLabel(String name, String value) {
        Map<String, String> more = new TreeMap<>(this.placement.labels());
        more.put(name, value);
        return placement(new Placement(more, this.placement.members()));
    }

    /**
     * Return a copy of this spec whose child is bound to the {@linkplain Member#name()
     * named} members, one for each replica. This requires the {@code guided} distribution
     * strategy.
     * @throws IllegalArgumentException if a name occurs more than once
     */
    public ChildSpec boundTo(List<String> members) {
        return placement(new Placement(this.placement.labels(), members));
    }

    /** Return a copy of this spec with its placement constraints replaced. */
    public ChildSpec placement(Placement placement) {
        return new ChildSpec(this.key, this.type, this.args, this.tags, this.metadata, this.restart, this.shutdown,
                placement);
    }

    /**
     * Return a description that is safe to log. It omits the arguments and metadata,
     * which may contain secrets.
     */
    @Override
    public String toString() {
        return "ChildSpec[key=" + this.key + ", type=" + this.type + ", tags=" + this.tags + "]";
    }

}
