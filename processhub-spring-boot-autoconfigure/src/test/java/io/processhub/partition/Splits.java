package io.processhub.partition;

import java.util.List;

import io.processhub.PartitionToleranceStrategy;

/**
 * Evaluates the quorum on each side of a partition written as <code>{A,C,E} |
 * {B,D}</code>.
 */
public final class Splits {

    private Splits() {
    }

    /** Return the sides that have quorum in the same notation, or {@code none}. */
    public static String winners(String picture, PartitionToleranceStrategy strategy) {
        List<String> sides = List.of(picture.split(" \\| "));
        int all = sides.stream().mapToInt(Splits::size).sum();
        List<String> winners = sides.stream().filter((side) -> size(side) >= strategy.quorum(all)).toList();
        return winners.isEmpty() ? "none" : String.join(" | ", winners);
    }

    private static int size(String side) {
        return side.split(",").length;
    }

}
