package io.processhub.internal.support.json;

import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.List;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonFormat.Shape;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.processhub.CallOptions;
import io.processhub.ChildKey;
import io.processhub.HubEntity;
import io.processhub.MessageReceiver;
import io.processhub.State;
import io.processhub.internal.execution.mailbox.CallResult;
import io.processhub.internal.storage.state.StateCodec;
import io.processhub.test.ChildTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.module.SimpleModule;

import org.springframework.core.ParameterizedTypeReference;
import org.springframework.core.ResolvableType;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the generic subtypes and the enum constants of sealed types. */
@Tag("state")
@Tag("calls")
@Tag("transactions")
class SealedSubtypesTest {

    private static final ValueJson JSON = ValueJson.PLAIN;

    @Test
    void genericSubtypeKeepsTheTypesOfItsContent() {
        assertArrives(new Ok<>(new Partial(1)), new ParameterizedTypeReference<Reply<Status>>() {
        }.getType());
        assertArrives(new Ok<>(List.of(new Partial(1), Http.OK)),
                new ParameterizedTypeReference<Reply<List<Status>>>() {
                }.getType());
    }

    @Test
    void wildcardHasTheBoundOfItsParameter() {
        Type report = new ParameterizedTypeReference<Report<?>>() {
        }.getType();
        Summary<Status> summary = new Summary<>(List.of(new Partial(1), Job.DONE));
        assertArrives(summary, DeclaredTypes.of(ResolvableType.forType(report)));
        assertArrives(new Wildcards(List.of(summary), new Bounded<>(new Partial(1))), Wildcards.class);
    }

    @Test
    void wildcardCountsAsObjectIfItsBoundIsUnreadable() {
        assertArrives(new Limit<>("a"),
                DeclaredTypes.of(ResolvableType.forType(new ParameterizedTypeReference<Limit<?>>() {
                })));
    }

    @Test
    void genericSubtypeHonorsTheAnnotationsOfItsProperty() {
        Formatted value = new Formatted(new Ok<>("a"), new Ok<>("b"), new Ok<>(new Partial(1)));
        assertArrives(value, Formatted.class);
        assertThat(JSON.write(value, Formatted.class)).contains("\"array\":[\"b\"]");
    }

    @Test
    void constantArrivesWhateverItsText() {
        for (Status status : List.of(Http.OK, Http.GONE, Job.DONE, Job.BUSY, Payment.SETTLED, Payment.GONE)) {
            assertArrives(status, Status.class);
            assertArrives(new Ok<>(status), new ParameterizedTypeReference<Reply<Status>>() {
            }.getType());
        }
    }

    @Test
    void constantArrivesAsAReply() {
        try (ChildTestKit kit = ChildTestKit.entity(Echo.class, "1").start()) {
            Reporter reporter = kit.client(Reporter.class);
            for (Status status : List.of(Http.OK, Job.DONE, Job.BUSY, Http.GONE, Payment.SETTLED, Payment.GONE)) {
                assertThat(reporter.report(status)).isEqualTo(status);
            }
        }
        assertThat(CallResult.of(Job.BUSY, Status.class, ValueJson.of(List.of(new SimpleModule()))))
            .isEqualTo(new CallResult.Serialized("\"Busy\""));
    }

    @Test
    void constantOfAnUntypedCallArrivesAsTheRequestedType() {
        try (ChildTestKit kit = ChildTestKit.entity(Echo.class, "1").start()) {
            assertThat(kit.ask(Job.DONE, Status.class)).isEqualTo(Job.DONE);
            assertThat(kit.ask(Job.DONE, Job.class)).isEqualTo(Job.DONE);
            assertThat(kit.ask(Job.DONE, String.class)).isEqualTo("OK");
            assertThat(kit.ask(Job.DONE, Object.class)).isEqualTo("OK");
        }
    }

    @Test
    void constantIsReplayedForAnIdempotencyKey() {
        try (ChildTestKit kit = ChildTestKit.entity(Recorder.class, "1").start()) {
            History history = kit.client(History.class, CallOptions.idempotent("key"));
            for (int i = 0; i < 2; i++) {
                assertThat(history.last(List.of(Job.BUSY, Job.DONE))).isEqualTo(Job.DONE);
            }
        }
    }

    @Test
    void serializedReplyIsNotReadAsAnotherConstant() {
        ValueJson json = ValueJson.of(List.of(new SimpleModule()));
        CallResult.Serialized reply = (CallResult.Serialized) CallResult.of(Job.DONE, Status.class, json);
        assertThat(json.read(reply.json(), Status.class)).isEqualTo(Job.DONE);
    }

    @Test
    void constantThatWasStoredWithoutTypeIdOpens() {
        assertThat(JSON.write(Http.OK, Status.class)).isEqualTo("\"OK\"");
        assertThat(JSON.read("\"OK\"", Status.class)).isEqualTo(Http.OK);
        assertThat(JSON.read("\"Busy\"", Status.class)).isEqualTo(Job.BUSY);
        assertThat(JSON.read("\"PAID\"", Status.class)).isEqualTo(Payment.SETTLED);
    }

    /** An idempotency key of an earlier release is bound to these texts. */
    @Test
    void argumentKeepsTheJsonThatEarlierReleasesCouldRead() {
        Type status = new ParameterizedTypeReference<Reply<Status>>() {
        }.getType();
        Type list = new ParameterizedTypeReference<Reply<List<Status>>>() {
        }.getType();
        Type array = new ParameterizedTypeReference<Reply<Status>[]>() {
        }.getType();
        Type partial = new ParameterizedTypeReference<Reply<Partial>>() {
        }.getType();
        assertThat(argument(new Ok<>(Http.OK), status)).isEqualTo("[{'@type':'Ok','value':'OK'}]");
        assertThat(argument(new Ok<>(List.of(Http.OK)), list)).isEqualTo("[{'@type':'Ok','value':['OK']}]");
        assertThat(argument(new Reply<?>[] { new Ok<>(Http.OK) }, array)).isEqualTo("[[{'@type':'Ok','value':'OK'}]]");
        assertThat(argument(new Bounded<>(new Partial(1)), partial))
            .isEqualTo("[{'@type':'Bounded','value':{'@type':'Partial','percent':1}}]");
    }

    @Test
    void argumentKeepsThatJsonIfReadingReordersIt() {
        Type type = new ParameterizedTypeReference<Reply<Status>>() {
        }.getType();
        HashSet<Integer> ids = HashSet.newHashSet(1000);
        ids.addAll(List.of(2, 17));
        assertThat(argument(new Batch<>(Http.OK, ids), type))
            .isEqualTo("[{'@type':'Batch','value':'OK','ids':[2,17]}]");
    }

    @Test
    void argumentArrivesIfItsDefaultImplementationThrowsAnError() {
        assertArrives(new Ok<>(new Cat(1)), new ParameterizedTypeReference<Reply<Pet>>() {
        }.getType());
    }

    private static String argument(Object value, Type type) {
        return JSON.writeAll(new Object[] { value }, new Type[] { type })
            .replace("SealedSubtypesTest$", "")
            .replace('"', '\'');
    }

    private static void assertArrives(Object value, Type type) {
        Type[] types = { type };
        StateCodec states = new StateCodec(new JsonStateSerializer(ValueJson.PLAIN), 1000);
        ChildKey key = ChildKey.of("a");
        assertThat(states.read(key, states.write(key, value, type), type)).isEqualTo(value);
        assertThat(JSON.read(JSON.write(value, type), type)).isEqualTo(value);
        assertThat(JSON.readAll(JSON.writeAllStored(new Object[] { value }, types), types, (_, _) -> true))
            .containsExactly(value);
        assertThat(JSON.readAll(JSON.writeAll(new Object[] { value }, types), types, null)).containsExactly(value);
    }

    interface Reporter {

        Status report(Status status);

    }

    @HubEntity("echo")
    static class Echo implements Reporter, MessageReceiver<Status> {

        @Override
        public Object receive(Status status) {
            return status;
        }

        @Override
        public Status report(Status status) {
            return status;
        }

    }

    interface History {

        Status last(List<Status> all);

    }

    @HubEntity("recorder")
    record Recorder(State<Status> state) implements History {

        @Override
        public Status last(List<Status> all) {
            this.state.set(all.getLast());
            return all.getLast();
        }

    }

    sealed interface Reply<T> {

    }

    record Ok<T>(T value) implements Reply<T> {
    }

    record Bounded<T extends Status>(T value) implements Reply<T> {
    }

    @SuppressWarnings("NonApiType")
    record Batch<T>(T value, HashSet<Integer> ids) implements Reply<T> {
    }

    record Formatted(@JsonFormat(shape = Shape.OBJECT) Reply<String> object,
            @JsonFormat(shape = Shape.ARRAY) Ok<String> array, @JsonIgnoreProperties("former") Reply<Status> ignoring) {
    }

    sealed interface Report<T extends Status> {

    }

    record Summary<T extends Status>(List<T> all) implements Report<T> {
    }

    record Limit<T extends Comparable<T>>(T value) {
    }

    record Wildcards(List<Report<?>> reports, Reply<?> reply) {
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, defaultImpl = UnknownPet.class)
    @JsonSubTypes(@JsonSubTypes.Type(Cat.class))
    interface Pet {

    }

    record Cat(int age) implements Pet {
    }

    static class UnknownPet implements Pet {

        UnknownPet() {
            throw new AssertionError("Unknown pet");
        }

    }

    sealed interface Status {

    }

    record Partial(int percent) implements Status {
    }

    enum Http implements Status {

        OK, GONE

    }

    enum Job implements Status {

        DONE, BUSY;

        @Override
        public String toString() {
            return (this == DONE) ? "OK" : "Busy";
        }

    }

    enum Payment implements Status {

        @JsonProperty("PAID")
        SETTLED, GONE

    }

}
