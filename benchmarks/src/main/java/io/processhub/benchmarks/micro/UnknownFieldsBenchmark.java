package io.processhub.benchmarks.micro;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.internal.storage.state.StateCodec;
import io.processhub.internal.support.json.JsonStateSerializer;
import io.processhub.internal.support.json.ValueJson;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** Compares an ordinary write of a state with one that keeps a field of each element. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class UnknownFieldsBenchmark {

    private static final ChildKey KEY = ChildKey.of("cart");

    @Param({ "10", "1000" })
    private int items = 10;

    private final StateCodec codec = new StateCodec(new JsonStateSerializer(ValueJson.PLAIN), Integer.MAX_VALUE);

    private byte[] stored = {};

    private Cart next = new Cart(List.of());

    record Item(String id, int quantity) {
    }

    record Cart(List<Item> items) {
    }

    record NewerItem(String id, int quantity, String note) {
    }

    record NewerCart(List<NewerItem> items) {
    }

    @Setup
    public void prepare() {
        NewerCart newer = new NewerCart(
                IntStream.range(0, this.items).mapToObj((i) -> new NewerItem("item-" + i, 1, "note " + i)).toList());
        this.stored = this.codec.write(KEY, newer, NewerCart.class);
        this.next = new Cart(
                IntStream.range(0, this.items).mapToObj((i) -> new Item("item-" + i, (i == 0) ? 2 : 1)).toList());
    }

    @Benchmark
    public byte[] ordinaryWrite() {
        return this.codec.write(KEY, this.next, Cart.class);
    }

    @Benchmark
    public byte[] keepingWrite() {
        return this.codec.keepUnknownFields(KEY, this.stored, ordinaryWrite(), Cart.class);
    }

}
