package io.processhub.internal.spring.actuate;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import io.processhub.ProcessHubEvent.MoveReason;
import io.processhub.Role;
import org.jspecify.annotations.Nullable;

/**
 * Moves between the same members, for the same reason, at about the same time.
 *
 * @param at the time of the latest move
 * @param partial whether earlier moves of the batch may have been evicted from the
 * journal, so that {@code count} is a lower bound
 * @param ids the IDs of the first few children
 * @param tookMillis the longest {@link MovePage.Move#tookMillis}, once all are known
 */
public record MoveBatch(String from, String to, MoveReason reason, boolean promoted, Role role, Instant at, int count,
        boolean partial, List<String> ids, @Nullable Long tookMillis) {

    private static final Duration WINDOW = Duration.ofSeconds(3);

    private static final int MAX_BATCHES = 8;

    private static final int MAX_IDS = 3;

    /** Return the latest batches of the journal's moves. Both lists are newest first. */
    static List<MoveBatch> of(List<MovePage.Move> moves) {
        List<List<MovePage.Move>> batches = new ArrayList<>();
        Map<List<Object>, List<MovePage.Move>> open = new HashMap<>();
        for (MovePage.Move move : moves) {
            List<Object> route = List.of(move.from(), move.to(), move.reason(), move.promoted(), move.role());
            List<MovePage.Move> batch = open.get(route);
            if (batch == null || !isClose(move, batch.getLast())) {
                batch = new ArrayList<>();
                batches.add(batch);
                open.put(route, batch);
            }
            batch.add(move);
        }
        boolean full = moves.size() >= RecentMoves.MAX_MOVES;
        return batches.stream()
            .limit(MAX_BATCHES)
            .map((batch) -> of(batch, full && isClose(moves.getLast(), batch.getLast())))
            .toList();
    }

    private static boolean isClose(MovePage.Move earlier, MovePage.Move later) {
        return earlier.at().plus(WINDOW).isAfter(later.at());
    }

    private static MoveBatch of(List<MovePage.Move> batch, boolean partial) {
        MovePage.Move latest = batch.getFirst();
        List<String> ids = batch.stream().map(MovePage.Move::id).distinct().sorted().toList();
        List<Long> took = batch.stream().map(MovePage.Move::tookMillis).filter(Objects::nonNull).toList();
        return new MoveBatch(latest.from(), latest.to(), latest.reason(), latest.promoted(), latest.role(), latest.at(),
                ids.size(), partial, ids.stream().limit(MAX_IDS).toList(),
                (took.size() == batch.size()) ? Collections.max(took) : null);
    }

}
