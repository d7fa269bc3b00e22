package io.processhub.internal.spring.actuate;

import java.util.List;
import java.util.Set;

import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Json;
import io.processhub.MemberId;
import io.processhub.Role;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests which children a filter on the state selects. */
@Tag("actuator")
class ChildPageTest {

    private static final MemberId FIRST = new MemberId("first");

    private static final MemberId SECOND = new MemberId("second");

    /** The alerts count standbys, and send the operator to this filter. */
    @ParameterizedTest
    @EnumSource(names = { "FAILED", "STUCK" })
    void standbyIsFoundByItsOwnState(Claim.State state) {
        assertThat(filtersOf(withStandby(state), Set.of(FIRST, SECOND), null)).containsExactly("RUNNING", state.name());
        assertThat(filtersOf(withStandby(state), Set.of(FIRST, SECOND), Role.PASSIVE)).containsExactly(state.name());
    }

    @Test
    void activeRoleSelectsByTheStateInWhichAChildIsCounted() {
        assertThat(filtersOf(withStandby(Claim.State.FAILED), Set.of(FIRST, SECOND), Role.ACTIVE))
            .containsExactly("RUNNING");
    }

    @Test
    void replicaOfALostMemberIsOnlyUnreachable() {
        assertThat(filtersOf(withStandby(Claim.State.STUCK), Set.of(), null)).containsExactly("UNREACHABLE");
    }

    private static ChildRecord withStandby(Claim.State state) {
        return new ChildRecord(ChildSpec.of("feed", "feed", Json.NULL), 2, 2,
                List.of(new Claim(FIRST, 1, Role.ACTIVE, Claim.State.RUNNING, 1, null),
                        new Claim(SECOND, 2, Role.PASSIVE, state, 1, null)),
                1, 0, 0);
    }

    private static List<String> filtersOf(ChildRecord row, Set<MemberId> visible, @Nullable Role role) {
        return Query.states()
            .stream()
            .filter((state) -> ChildPage.matches(row, null, state, role, new ChildStates(visible, Set.of())))
            .toList();
    }

}
