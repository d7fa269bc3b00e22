package io.processhub;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

@Tag("supervision")
class ResultsTest {

    private static final ChildKey A = ChildKey.of("a");

    private static final ChildKey B = ChildKey.of("b");

    private static final MemberId FIRST = new MemberId("m1");

    private static final MemberId SECOND = new MemberId("m2");

    @Test
    void startResultListsChildrenInRequestOrderAndTheirMembers() {
        Map<ChildKey, List<Claim>> started = new LinkedHashMap<>();
        started.put(B, List.of(claim(SECOND)));
        started.put(A, List.of(claim(FIRST)));
        StartResult result = new StartResult(started, List.of(), false);
        started.clear();
        assertThat(result.status()).isEqualTo(StartResult.Status.OK);
        assertThat(result.ids()).containsExactly("b", "a");
        assertThat(result.first()).contains("b");
        assertThat(result.members()).containsExactly(FIRST, SECOND);
        assertThat(result.orThrow()).isSameAs(result);
    }

    @Test
    void startExceptionGivesReasonAndCarriesResult() {
        StartResult result = new StartResult(Map.of(A, List.of(claim(FIRST))),
                List.of(new ChildError.AlreadyExists(B, List.of(claim(SECOND)))), true);
        assertThat(result.status()).isEqualTo(StartResult.Status.ERROR);
        assertThatExceptionOfType(ChildStartException.class).isThrownBy(result::orThrow)
            .withMessage("1 child not started: child 'b' already exists, on m2; the other children were rolled back")
            .satisfies((ex) -> assertThat(ex.result()).isSameAs(result));
    }

    @Test
    void messageListsOnlyFirstFewErrors() {
        List<ChildError> errors = IntStream.range(0, 1000)
            .<ChildError>mapToObj((i) -> new ChildError.NotFound(ChildKey.of("k" + i)))
            .toList();
        StopResult result = new StopResult(Map.of(), errors);
        assertThat(result.isOk()).isFalse();
        assertThatExceptionOfType(ChildStopException.class).isThrownBy(result::orThrow)
            .withMessage("1000 children not stopped: there is no child 'k0'; there is no child 'k1';"
                    + " there is no child 'k2'; and 997 more");
    }

    @Test
    void stopResultListsStoppedChildren() {
        StopResult result = new StopResult(Map.of(A, List.of(FIRST)), List.of());
        assertThat(result.ids()).containsExactly("a");
        assertThat(result.orThrow()).isSameAs(result);
    }

    @Test
    void everyErrorNamesTheChildAndWhatToDo() {
        assertThat(List.of(new ChildError.AlreadyExists(A, List.of()), new ChildError.Duplicate(A),
                new ChildError.UnknownType(A, "fedd", List.of("feed", "cleaner")),
                new ChildError.UnknownType(A, "feed", List.of()), new ChildError.InvalidArgs(A, "interval: -1s"),
                new ChildError.TimedOut(A, "m1"), new ChildError.Refused(A, "no member takes children")))
            .extracting(ChildError::message)
            .containsExactly("child 'a' already exists, but is not assigned to a member",
                    "child 'a' occurs more than once in the request; only the first is used",
                    "child 'a' has the unknown type 'fedd' (known: feed, cleaner)",
                    "child 'a' has the unknown type 'feed' (known: none; is a class annotated with @HubProcess in a"
                            + " scanned package?)",
                    "invalid arguments for child 'a': interval: -1s",
                    "child 'a': timed out waiting for m1; the operation may still take effect, so check the outcome"
                            + " with find()",
                    "child 'a': no member takes children");
    }

    private static Claim claim(MemberId member) {
        return new Claim(member, 1, Role.ACTIVE, Claim.State.RUNNING, 1, null);
    }

}
