package io.processhub.internal.feature.source;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSource;
import io.processhub.ChildSpec;
import io.processhub.internal.core.metadata.Pauses;
import io.processhub.internal.core.metadata.ReservedMetadata;
import org.jspecify.annotations.Nullable;

/**
 * The difference between the registered children and those that a source returned.
 *
 * @param missing the children to start
 * @param changed the children whose spec has changed
 * @param retyped the children whose type has changed, which must be stopped first
 * @param removed the children that the source no longer returns
 * @param rejected errors for children that belong to another source, or whose type cannot
 * change yet
 */
record Difference(List<ChildSpec> missing, List<ChildSpec> changed, List<ChildKey> retyped, List<ChildKey> removed,
        List<ChildError> rejected) {

    /**
     * Compute the difference. Children that changed after the poll began are left alone,
     * because the registry is then newer than the result.
     * @param name the name of the source
     * @param before the records of the source's children before the poll
     * @param registry looks up the current record of a child
     * @param mandate the changes that this member may make
     */
    static Difference between(String name, Map<ChildKey, ChildRecord> before, SourceSnapshot answer,
            Function<ChildKey, Optional<ChildRecord>> registry, PollPermission mandate) {
        Difference difference = new Difference(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(),
                new ArrayList<>(), new ArrayList<>());
        answer.specs()
            .forEach((key, spec) -> registry.apply(key)
                .ifPresentOrElse((row) -> difference.compare(name, spec, before.get(key), row, mandate),
                        () -> difference.missing.add(spec)));
        before.forEach((key, row) -> {
            boolean same = registry.apply(key).filter((now) -> now.startId() == row.startId()).isPresent();
            if (same && !answer.named().contains(key)) {
                difference.removed.add(key);
            }
        });
        return difference;
    }

    private void compare(String name, ChildSpec wanted, @Nullable ChildRecord before, ChildRecord row,
            PollPermission mandate) {
        String owner = row.spec().metadata().get(ChildSource.METADATA);
        boolean changedSince = before != null
                && (before.revision() != row.revision() || before.startId() != row.startId());
        if (ReservedMetadata.removeFrom(row.spec()).equals(wanted) || changedSince || owner == null && !mandate.starts()
                || !mandate.mayChange(row)) {
            return;
        }
        if (owner != null && !owner.equals(name) && !row.spec().metadata().containsKey(MissingChildren.SINCE)) {
            this.rejected.add(new ChildError.Refused(wanted.key(), "it already belongs to the source '" + owner + "'"));
        }
        else if (row.spec().type().equals(wanted.type())) {
            this.changed.add(wanted);
        }
        else if (Pauses.isRequested(row) || row.isPaused() && Pauses.isDeclared(wanted)) {
            this.rejected.add(new ChildError.Refused(wanted.key(),
                    "it is paused, so its type changes to '" + wanted.type() + "' only when it is resumed"));
        }
        else {
            this.retyped.add(wanted.key());
        }
    }

}
