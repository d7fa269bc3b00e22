package io.processhub.internal.spring.autoconfigure.properties;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildSource;
import io.processhub.ChildSpec;
import io.processhub.Placement;
import io.processhub.RestartPolicy;
import io.processhub.internal.core.distribution.TextHash;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.execution.type.SpringChildTypes;
import io.processhub.internal.feature.source.ChildSources;
import io.processhub.internal.support.text.Suggestion;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.core.ResolvableType;

/**
 * Creates child specs from {@code processhub.children}. An invalid entry causes
 * application startup to fail.
 */
public final class StaticChildren {

    private static final String PREFIX = "processhub.children";

    private final ArgsBinder binder;

    private final SpringChildTypes types;

    private final RestartPolicy restart;

    private final List<ChildSpec> specs;

    public StaticChildren(List<ProcessHubProperties.Child> children, Binder binder, SpringChildTypes types,
            RestartPolicy restart) {
        this.binder = new ArgsBinder(binder);
        this.types = types;
        this.restart = restart;
        this.specs = read(children);
    }

    public List<ChildSpec> specs() {
        return this.specs;
    }

    /**
     * Return a short hash of the configured children, which is the same in every JVM. The
     * JSON of the arguments is split and sorted first, because the iteration order of a
     * set differs between JVMs.
     */
    public String fingerprint() {
        return Long.toHexString(TextHash.of(this.specs.stream()
            .map((spec) -> String.join("\n", spec.key().value(), spec.type(),
                    Stream.of(this.types.encode(spec).text().split("[\\[\\]{},]")).sorted().toList().toString(),
                    spec.tags().toString(), spec.metadata().toString(), String.valueOf(spec.restart()),
                    spec.shutdown().toString(), spec.placement().toString()))
            .collect(Collectors.joining("\n\n"))));
    }

    private List<ChildSpec> read(List<ProcessHubProperties.Child> children) {
        List<ChildSpec> specs = new ArrayList<>();
        Set<ChildKey> keys = new HashSet<>();
        for (int i = 0; i < children.size(); i++) {
            String prefix = PREFIX + "[" + i + "]";
            ChildSpec spec = spec(prefix, children.get(i));
            if (!keys.add(spec.key())) {
                throw PropertyValidation.invalid(prefix + ".id", spec.key(),
                        "Another child in the list has the same id.");
            }
            specs.add(spec);
        }
        return List.copyOf(specs);
    }

    private ChildSpec spec(String prefix, ProcessHubProperties.Child child) {
        ChildKey key = key(prefix, child.id());
        String type = (child.type() != null) ? child.type() : "";
        Object args = this.binder.bind(prefix + ".args", argsType(prefix, type));
        RestartPolicy policy = (child.restart() != null) ? this.restart.withMode(child.restart()) : null;
        ChildSpec spec = PropertyValidation.under(prefix, () -> new ChildSpec(key, type, args, Set.copyOf(child.tags()),
                child.metadata(), policy, child.shutdown(), new Placement(child.labels(), child.members())));
        try {
            this.types.encode(spec);
        }
        catch (ChildTypes.InvalidArgsException ex) {
            throw PropertyValidation.invalid(prefix + ".args", ex);
        }
        ChildSpec declared = spec.metadata(ChildSource.METADATA, ChildSources.CONFIGURATION);
        Integer replicas = child.replicas();
        return (replicas != null) ? PropertyValidation.under(prefix, () -> declared.replicas(replicas)) : declared;
    }

    private static ChildKey key(String prefix, @Nullable String id) {
        if (id == null) {
            throw PropertyValidation.invalid(prefix + ".id", null,
                    "not set (expected: 1 to " + ChildKey.MAX_LENGTH + " characters)");
        }
        try {
            return new ChildKey(id);
        }
        catch (IllegalArgumentException ex) {
            throw new InvalidConfigurationPropertyValueException(prefix + ".id", id, ex.getMessage(), ex);
        }
    }

    private ResolvableType argsType(String prefix, String type) {
        List<String> known = this.types.names();
        if (!known.contains(type)) {
            throw PropertyValidation.invalid(prefix + ".type", type,
                    "There is no child type '" + type + "' (expected: "
                            + (known.isEmpty() ? "the value of a @HubProcess annotation; no class in a scanned package"
                                    + " has one" : String.join(", ", known))
                            + ")" + Suggestion.didYouMean(type, known));
        }
        return this.types.argsType(type);
    }

}
