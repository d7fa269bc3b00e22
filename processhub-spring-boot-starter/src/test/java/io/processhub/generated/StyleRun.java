package io.processhub.generated;

import java.util.Collection;
import java.util.Collections;
import java.util.List;

import io.processhub.CallOptions;
import io.processhub.HubMessage;
import io.processhub.ProcessHubTemplate;
import io.processhub.generated.StyledApplication.Api;
import io.processhub.support.FixedPlacement;
import io.processhub.support.TestApplications;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/**
 * Invokes a method of one {@link Style} twice. It must either work both times, or be
 * rejected before a transaction has committed.
 */
final class StyleRun {

    private static final int INVOCATIONS = 2;

    private final String id = FixedPlacement.id();

    private final Style style;

    private final String type;

    private final ProcessHubTemplate hub;

    private final JdbcTemplate jdbc;

    StyleRun(Style style, ProcessHubTemplate hub, JdbcTemplate jdbc) {
        this.style = style;
        this.type = style.transactional() ? "annotated-style" : "plain-style";
        this.hub = hub;
        this.jdbc = jdbc;
        StyledApplication.steps.put(this.id, style.steps());
    }

    void verify() {
        if (this.style.isRejected()) {
            verifyRejection();
        }
        else {
            verifySuccess();
        }
    }

    private void verifySuccess() {
        for (int invocation = 1; invocation <= INVOCATIONS; invocation++) {
            int expected = invocation;
            invoke(invocation);
            await()
                .until(() -> count(StyledApplication.returns) >= expected || count(StyledApplication.rejections) > 0);
            assertThat(count(StyledApplication.rejections)).as("rejections of %s", this.style).isZero();
            // This call follows the commit of the invocation.
            assertThat(entity(CallOptions.defaults()).changes()).as("changes of %s", this.style)
                .isEqualTo(invocation * this.style.changes());
        }
        this.hub.stop("@entity/" + this.type + "/" + this.id).join();
        assertThat(entity(CallOptions.defaults()).changes()).as("stored changes of %s", this.style)
            .isEqualTo(INVOCATIONS * this.style.changes());
        assertThat(rows()).as("rows of %s", this.style).isEqualTo(INVOCATIONS * this.style.rows());
        assertThat(
                this.jdbc.queryForList("select status from PROCESSHUB_MESSAGE where receiver like ?", "%/" + this.id))
            .as("messages of %s", this.style)
            .isEmpty();
    }

    private void verifyRejection() {
        Throwable failure = catchThrowable(() -> invoke(1));
        if (this.style.entry() == Style.Entry.CALL || this.style.entry() == Style.Entry.KEYED_CALL) {
            assertThat(failure).as("%s", this.style)
                .hasMessageContaining("@Transactional")
                .hasMessageNotContaining("after a commit");
        }
        await().until(() -> count(StyledApplication.rejections) + count(StyledApplication.returns) > 0);
        assertThat(count(StyledApplication.returns)).as("returns of %s", this.style).isZero();
        // The hub repeats a message or an alarm, and a rejected callback ends its
        // instance.
        StyledApplication.steps.put(this.id, List.of());
        assertThat(await().ignoreExceptions().until(() -> entity(CallOptions.defaults()).changes(), (_) -> true))
            .as("changes of %s", this.style)
            .isZero();
        assertThat(rows()).as("rows of %s", this.style)
            .isEqualTo(count(StyledApplication.rejections) * this.style.rows());
    }

    private void invoke(int invocation) {
        switch (this.style.entry()) {
            case CALL -> entity(CallOptions.defaults()).work();
            case KEYED_CALL -> entity(CallOptions.idempotent("key-" + invocation)).work();
            case MESSAGE ->
                this.hub.send(HubMessage.toChild(Api.class, "@entity/" + this.type + "/" + this.id, Api::work));
            case ALARM -> entity(CallOptions.defaults()).wakeUp();
            case CALLBACK -> entity(CallOptions.defaults()).callBack();
        }
    }

    private Api entity(CallOptions options) {
        return this.hub.entity(Api.class, this.id,
                options.withEntityType(this.type).withTimeout(TestApplications.LONG));
    }

    private long count(Collection<String> ids) {
        return Collections.frequency(ids, this.id);
    }

    private long rows() {
        return this.jdbc.queryForObject("select count(*) from effects where work like ?", Long.class, this.id + "/%");
    }

}
