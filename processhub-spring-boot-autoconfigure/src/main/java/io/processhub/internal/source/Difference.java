package io.processhub.internal.source;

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
import org.jspecify.annotations.Nullable;

/**
 * By what the children that run differ from those that a source has named.
 *
 * @param missing children to be started
 * @param changed children that run in another way than they should
 * @param retyped children that run as another type, and have to be stopped first
 * @param gone children of the source that it does not name any more
 * @param foreign why some cannot be had: they belong to other sources
 */
record Difference(List<ChildSpec> missing, List<ChildSpec> changed, List<ChildKey> retyped, List<ChildKey> gone,
        List<ChildError> foreign) {

    /**
     * Compares. What has happened to a child since the source was asked is newer than its
     * answer, and left alone.
     * @param name name of the source
     * @param before rows of its children before it was asked
     * @param registry finds the row of a child as it is now
     * @param mandate what may be done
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
                difference.gone.add(key);
            }
        });
        return difference;
    }

    private void compare(String name, ChildSpec wanted, @Nullable ChildRecord before, ChildRecord row,
            PollPermission mandate) {
        String owner = row.spec().metadata().get(ChildSource.METADATA);
        boolean changedSince = before != null
                && (before.revision() != row.revision() || before.startId() != row.startId());
        if (row.spec().equals(wanted) || changedSince || owner == null && !mandate.starts()
                || !mandate.mayChange(row)) {
            return;
        }
        if (owner != null && !owner.equals(name)) {
            this.foreign.add(new ChildError.Refused(wanted.key(), "it belongs to the source '" + owner + "' already"));
        }
        else if (row.spec().type().equals(wanted.type())) {
            this.changed.add(wanted);
        }
        else {
            this.retyped.add(wanted.key());
        }
    }

}
