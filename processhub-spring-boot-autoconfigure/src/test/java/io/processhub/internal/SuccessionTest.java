package io.processhub.internal;

import java.util.List;
import java.util.Map;
import java.util.Set;

import io.processhub.Member;
import io.processhub.MemberId;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("distribution")
@Tag("upgrades")
class SuccessionTest {

    private static final Member A = member("a", "1", 10);

    private static final Member B = member("b", "1", 10);

    private static final Member C = member("c", "1", 10);

    private static Member member(String name, String version, long since) {
        return new Member(new MemberId(name + "#" + version), "node-" + name, name, 1, Map.of(), Member.Status.UP,
                new Member.Application("shop", version, Set.of(), Set.of(), "", since), name);
    }

    private static List<String> places(Member... members) {
        return Succession.taking(List.of(members))
            .stream()
            .map((member) -> member.name() + "@" + member.place())
            .toList();
    }

    @Test
    void joiningMemberTakesPlaceOfOldestMemberWhichGetsNoMoreChildren() {
        Member next = member("d", "2", 20);
        Member placed = next.withPlace(Succession.firstPlaceOf(next, List.of(A, B, C, next)));
        assertThat(places(A, B, C, placed)).containsExactly("b@b", "c@c", "d@a");
        assertThat(Succession.placeOf(A, List.of(A, B, C, placed))).isEqualTo("a");
        Member second = member("e", "2", 20);
        assertThat(Succession.firstPlaceOf(second, List.of(A, B, C, placed, second))).isEqualTo("b");
    }

    @Test
    void waitingSuccessorSwitchesToMemberThatLeavesFirst() {
        Member heir = member("d", "2", 20).withPlace("a");
        Member leaving = C.withStatus(Member.Status.DRAINING);
        assertThat(places(A, B, leaving, heir)).containsExactly("a@a", "b@b", "d@c");
        assertThat(Succession.placeOf(heir, List.of(A, B, leaving, heir))).isEqualTo("c");
        assertThat(places(A, B, heir.withPlace("c"))).containsExactly("a@a", "b@b", "d@c");
    }

    @Test
    void oldMemberTakesChildrenAgainWhenSuccessorIsCordoned() {
        Member heir = member("d", "2", 20).withPlace("a");
        assertThat(places(A, B, heir.withStatus(Member.Status.CORDONED))).containsExactly("a@a", "b@b");
    }

    @Test
    void membersOfOneVersionAndOfOtherApplicationsKeepTheirPlaces() {
        Member other = new Member(new MemberId("x"), "x", "x", 1, Map.of(), Member.Status.UP,
                new Member.Application("bank", "2", Set.of(), Set.of(), "", 20), "x");
        assertThat(Succession.firstPlaceOf(other, List.of(A, B, other))).isEqualTo("x");
        assertThat(places(A, B, other)).containsExactly("a@a", "b@b", "x@x");
    }

    @Test
    void youngerMemberGetsAnotherPlaceOnConflict() {
        Member one = member("d", "2", 20).withPlace("a");
        Member other = member("e", "2", 20).withPlace("a");
        assertThat(Succession.placeOf(one, List.of(one, other))).isEqualTo("a");
        assertThat(Succession.placeOf(other, List.of(one, other))).isEqualTo("e");
    }

    @Test
    void memberGetsNewPlaceWhenItsOwnIsTaken() {
        Member heir = member("b", "2", 20).withPlace("c");
        Member last = member("c", "2", 20);
        assertThat(Succession.firstPlaceOf(last, List.of(heir, last))).isEqualTo("c#2");
    }

}
