package io.processhub.internal.feature.source;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSource;
import io.processhub.ChildSpec;
import io.processhub.Json;
import io.processhub.internal.core.metadata.ReservedMetadata;
import io.processhub.internal.core.protocol.DurableRecords;
import io.processhub.internal.execution.type.ChildTypes;

/**
 * The result of one poll.
 */
final class SourceSnapshot {

    private final Map<ChildKey, ChildSpec> specs;

    private final Set<ChildKey> named;

    private final List<ChildError> errors;

    /**
     * Create an instance.
     * @param specs the valid specs, with their arguments encoded as in the registry
     * @param named the keys of all returned children, including invalid ones
     * @param errors the errors of the invalid children
     */
    SourceSnapshot(Map<ChildKey, ChildSpec> specs, Set<ChildKey> named, List<ChildError> errors) {
        this.specs = specs;
        this.named = named;
        this.errors = errors;
    }

    Map<ChildKey, ChildSpec> specs() {
        return this.specs;
    }

    Set<ChildKey> named() {
        return this.named;
    }

    List<ChildError> errors() {
        return this.errors;
    }

    /**
     * Poll a source.
     * @throws Exception if the source fails
     */
    static SourceSnapshot of(String name, ChildSource source, ChildTypes types) throws Exception {
        SourceSnapshot answer = new SourceSnapshot(new LinkedHashMap<>(), new LinkedHashSet<>(), new ArrayList<>());
        try (Stream<ChildSpec> children = source.children()) {
            children.forEach((spec) -> answer
                .add(DurableRecords.marked(ReservedMetadata.removeFrom(spec).metadata(ChildSource.METADATA, name),
                        types.isDurable(spec.type())), types));
        }
        return answer;
    }

    /**
     * Adopt the registry's encoding of arguments that are equivalent, so that a child is
     * not restarted only because another member serialized them differently.
     */
    void adoptEquivalentArgs(Function<ChildKey, Optional<ChildRecord>> registry, ChildTypes types) {
        this.specs.replaceAll((key, spec) -> registry.apply(key)
            .map((row) -> row.spec().args())
            .filter((known) -> known instanceof Json written && types.isSame(spec, written))
            .map(spec::args)
            .orElse(spec));
    }

    private void add(ChildSpec spec, ChildTypes types) {
        if (!this.named.add(spec.key())) {
            this.errors.add(new ChildError.Duplicate(spec.key()));
            return;
        }
        try {
            this.specs.put(spec.key(), spec.args(types.encode(spec)));
        }
        catch (ChildTypes.UnknownTypeException ex) {
            this.errors.add(new ChildError.UnknownType(spec.key(), spec.type(), types.names()));
        }
        catch (ChildTypes.InvalidArgsException ex) {
            this.errors.add(new ChildError.InvalidArgs(spec.key(), String.valueOf(ex.getMessage())));
        }
    }

}
