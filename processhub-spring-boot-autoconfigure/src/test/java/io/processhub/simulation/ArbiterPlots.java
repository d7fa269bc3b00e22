package io.processhub.simulation;

import java.time.Duration;
import java.util.List;

import io.processhub.ChildKey;

/** Steps of each {@link Story} in which a database says who votes. */
final class ArbiterPlots {

    private ArbiterPlots() {
    }

    static void winnersLostBeforeArbiter(Stage stage) {
        ChildKey key = stage.child(stage.b(), stage.a());
        stage.run(key, stage.b());
        stage.simulation().arbiter().cut(stage.b(), Duration.ofSeconds(5));
        stage.simulation().sides().split(List.of(stage.a(), stage.c()), 5, 10);
        stage.awaitActive(key, stage.a());
        stage.simulation().kill(stage.a());
        stage.simulation().kill(stage.c());
        stage.pass(15_000);
        stage.awaitActive(key, stage.b());
    }

    static void arbiterHeardByOthers(Stage stage) {
        ChildKey key = stage.child(stage.a(), stage.b());
        stage.run(key, stage.a());
        List.of(stage.b(), stage.c()).forEach((node) -> stage.simulation().arbiter().cut(node, Duration.ofSeconds(5)));
        stage.simulation().sides().split(List.of(stage.a()), 5, 10);
        stage.pass(4000);
        stage.simulation().arbiter().cut(stage.a(), Duration.ofMinutes(1));
        stage.pass(10_000);
        stage.awaitActive(key, stage.b());
        stage.pass(10_000);
    }

}
