package io.processhub.internal.spring.autoconfigure.properties;

import java.time.Duration;
import java.util.List;

import io.processhub.MigrationStrategy;
import io.processhub.internal.core.migration.ColdSwap;
import io.processhub.internal.core.migration.HotSwap;
import io.processhub.internal.storage.state.HandoverSettings;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Properties that determine how a child moves to another member.
 *
 * @param strategy Migration strategy, which determines how a child moves to another
 * member. Either a built-in strategy or the name of a MigrationStrategy bean.
 * @param coldSwap Options of the cold-swap strategy.
 * @param hotSwap Options of the hot-swap strategy.
 */
public record MigrationProperties(@DefaultValue(MigrationProperties.COLD_SWAP) String strategy,
        @DefaultValue ColdSwapOptions coldSwap, @DefaultValue HotSwapOptions hotSwap) {

    static final String COLD_SWAP = "cold-swap";

    static final String HOT_SWAP = "hot-swap";

    public static final List<String> BUILT_IN = List.of(COLD_SWAP, HOT_SWAP);

    /**
     * Options of the {@code cold-swap} strategy.
     *
     * @param maxConcurrentMoves Maximum number of children that move off one member at
     * the same time. Raised to at least 1,024 (256 with handover) while the member is
     * leaving.
     * @param handover Whether a moving child hands its state over to the new instance.
     * The hot-swap options handover-data-wait and on-handover-failure then apply too.
     */
    public record ColdSwapOptions(@DefaultValue("24") int maxConcurrentMoves, @DefaultValue("true") boolean handover) {
    }

    /**
     * Options of the {@code hot-swap} strategy.
     *
     * @param retention Maximum time for which the old instance keeps running alongside
     * the new one. Applies only without handover and heartbeats.
     * @param handover Whether a moving child hands its state over to the new instance. If
     * false, both instances run at once.
     * @param handoverDataWait Maximum time for a child to export and save its state, and
     * to report whether it is ready to move.
     * @param onHandoverFailure Action to take if the state of a child cannot be handed
     * over.
     * @param childMigrationTimeout Maximum time for the new owner to create the child's
     * bean.
     * @param maxDeferTime Maximum time for which a child or its running work can postpone
     * a move. Applies to a cold swap too.
     * @param maxConcurrentMoves Maximum number of children that move off one member at
     * the same time. Raised to at least 256 while the member is leaving.
     */
    public record HotSwapOptions(@DefaultValue("5s") Duration retention, @DefaultValue("true") boolean handover,
            @DefaultValue("3s") Duration handoverDataWait,
            @DefaultValue("stay") HandoverSettings.OnFailure onHandoverFailure,
            @DefaultValue("10s") Duration childMigrationTimeout, @DefaultValue("10m") Duration maxDeferTime,
            @DefaultValue("12") int maxConcurrentMoves) {
    }

    /**
     * Return the settings for handing over state, which also limit the wait for a child's
     * last checkpoint.
     * @throws IllegalArgumentException if a property is invalid
     */
    HandoverSettings handover() {
        return new HandoverSettings(this.hotSwap.handoverDataWait, this.hotSwap.onHandoverFailure);
    }

    public @Nullable MigrationStrategy builtIn() {
        return switch (this.strategy) {
            case COLD_SWAP ->
                new ColdSwap(this.coldSwap.maxConcurrentMoves, this.coldSwap.handover, this.hotSwap.maxDeferTime);
            case HOT_SWAP -> new HotSwap(this.hotSwap.retention, this.hotSwap.handover,
                    this.hotSwap.childMigrationTimeout, this.hotSwap.maxDeferTime, this.hotSwap.maxConcurrentMoves);
            default -> null;
        };
    }

}
