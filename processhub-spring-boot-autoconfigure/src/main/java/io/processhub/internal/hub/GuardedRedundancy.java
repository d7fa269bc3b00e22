package io.processhub.internal.hub;

import java.util.function.BooleanSupplier;

import io.processhub.RedundancyStrategy;
import io.processhub.Role;
import io.processhub.internal.protocol.EffectiveSettings;
import io.processhub.internal.runtime.EscapingLogger;
import org.slf4j.Logger;

/**
 * A redundancy strategy, perhaps the application's own, as children are asked about it:
 * what it throws is logged and answered as the coordinator answers it, and never ends the
 * round in which a child was to start.
 */
record GuardedRedundancy(EffectiveSettings agreement) implements RedundancyStrategy {

    private static final Logger log = EscapingLogger.of(GuardedRedundancy.class);

    @Override
    public int copies(int members) {
        return this.agreement.strategies().redundancy().copies(members);
    }

    @Override
    public Role role(int owner) {
        return this.agreement.strategies().redundancy().role(owner);
    }

    @Override
    public boolean hasOneActive() {
        return ask(() -> this.agreement.strategies().redundancy().hasOneActive(), true);
    }

    @Override
    public boolean signals(Role role) {
        return ask(() -> this.agreement.strategies().redundancy().signals(role), false);
    }

    private static boolean ask(BooleanSupplier question, boolean otherwise) {
        try {
            return question.getAsBoolean();
        }
        catch (RuntimeException | Error ex) {
            log.error("the redundancy strategy failed; the hub goes on", ex);
            return otherwise;
        }
    }

}
