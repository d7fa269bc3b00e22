package io.processhub;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Tests the handling of text that would not survive a round trip through UTF-8. */
@Tag("supervision")
class WellFormedTextTest {

    private static final String HALF = "\uD83D";

    @Test
    void unpairedSurrogateIsRejectedInNames() {
        assertThatIllegalArgumentException().isThrownBy(() -> ChildKey.of("c" + HALF))
            .withMessage("child id: 'c?' (expected: text without unpaired surrogates)");
        assertThatIllegalArgumentException().isThrownBy(() -> ChildSpec.of("c", "type", null).tag(HALF))
            .withMessageContaining("tag: '?'");
        assertThatIllegalArgumentException().isThrownBy(() -> ChildSpec.of("c", "type", null).metadata("n", HALF))
            .withMessageContaining("n: '?'");
        assertThat(ChildKey.of("c" + HALF + "\uDE00").value()).hasSize(3);
    }

    @Test
    void nulIsRejectedInNames() {
        assertThatIllegalArgumentException().isThrownBy(() -> ChildKey.of("a\0b"))
            .withMessage("child id: 'a\\0b' (expected: text without the character NUL)");
    }

    @Test
    void truncatedErrorHasNoUnpairedSurrogate() {
        String cut = "x".repeat(Claim.MAX_ERROR_LENGTH - 1) + HALF + "\uDE00";
        Claim claim = new Claim(new MemberId("m"), 1, Role.ACTIVE, Claim.State.FAILED, 1, Claim.Problem.of(cut));
        assertThat(claim.error()).hasSize(Claim.MAX_ERROR_LENGTH).endsWith("x?");
        assertThat(claim.with(Claim.State.FAILED, 1, Claim.Problem.of(claim.error()))).isEqualTo(claim);
    }

}
