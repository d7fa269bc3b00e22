package io.processhub.internal.storage.jdbc;

import java.util.List;
import java.util.Objects;

import io.processhub.ChildSpec;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.storage.jdbc.Notes.NoteApi;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Checks that the children of a type with {@code durable = false} are never stored. */
@Tag("supervision")
@Tag("database")
@Tag("variation")
class NonDurableTypesClusterTest {

    private static final int DRAFTS = 20;

    private final String url = H2Databases.url();

    private final JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(this.url));

    @AutoClose
    private final ClusterTestKit cluster = TestApplications.kit(Application.class)
        .properties("spring.main.web-application-type=none", "test.database=" + this.url,
                "processhub.durability.store=jdbc", "processhub.durability.checkpoint-delay=0s",
                "processhub.durability.cluster-settle=100ms");

    @Test
    void childrenSurviveACrashButNotARestartOfAllMembers() {
        TestMember first = this.cluster.join("test.drafts=true");
        // This member stores half of the records without having the class.
        this.cluster.join();
        ProcessHubTemplate hub = first.hub();
        hub.start(ChildSpec.of("note", "note", null)).join().orThrow();
        hub.client(NoteApi.class, "note").save("kept");
        for (int i = 0; i < DRAFTS; i++) {
            hub.start(ChildSpec.of("draft-" + i, "draft", null)).join().orThrow();
            hub.client(NoteApi.class, "draft-" + i).checkpoint("first");
            hub.client(NoteApi.class, "draft-" + i).save("second");
        }
        hub.stop("draft-0").join().orThrow();
        hub.update(ChildSpec.of("draft-1", "draft", null).tag("updated")).join().orThrow();
        TestMember third = this.cluster.join("test.drafts=true");
        this.cluster.kill(this.cluster.awaitRunning("draft-2"));
        TestMember survivor = this.cluster.members().contains(third) ? third : first;
        assertThat(await().ignoreExceptions()
            .until(survivor.hub().client(NoteApi.class, "draft-2")::read, Objects::nonNull)).isEqualTo("second");
        assertThat(keys("CHILD")).containsExactly("note");
        assertThat(keys("STATE")).containsExactly("note");
        this.cluster.close();
        this.cluster.join("test.drafts=true");
        this.cluster.awaitRunning("note");
        assertThat(this.cluster.hub().client(NoteApi.class, "note").read()).isEqualTo("kept");
        assertThat(this.cluster.hub().children()).hasSize(1);
    }

    @Test
    void childrenDoNotDependOnTheDatabase() {
        ProcessHubTemplate hub = this.cluster
            .join("test.drafts=true", "processhub.children[0].id=configured", "processhub.children[0].type=draft")
            .hub();
        this.cluster.awaitRunning("configured");
        hub.start(ChildSpec.of("reused", "note", null)).join().orThrow();
        hub.stop("reused").join().orThrow();
        this.jdbc.execute("alter table PROCESSHUB_STATE rename to UNAVAILABLE");
        hub.start(ChildSpec.of("reused", "draft", null)).join().orThrow();
        hub.client(NoteApi.class, "reused").save("text");
        assertThat(keys("CHILD")).as("the record of the stopped durable child is deleted").isEmpty();
        assertThat(hub.find("configured").orElseThrow().revision()).as("matches its configuration").isZero();
        this.jdbc.execute("alter table UNAVAILABLE rename to PROCESSHUB_STATE");
    }

    private List<@Nullable String> keys(String table) {
        return this.jdbc.queryForList("select child_key from PROCESSHUB_" + table, String.class);
    }

    @PlainApplication
    @Import({ TestApplications.Database.class, Notes.DurableNote.class, Drafts.class })
    static class Application {

    }

    @ConditionalOnProperty("test.drafts")
    @Import(Notes.Draft.class)
    static class Drafts {

    }

}
