package io.processhub.generated;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

import io.processhub.generated.Application.Request;
import io.processhub.support.JvmCluster;
import io.processhub.support.NetworkDelay;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;

import static org.assertj.core.api.Assertions.assertThat;

/** The numbered members of one run, in this JVM or in their own. */
sealed interface Members extends AutoCloseable {

    void join(int member, String... properties) throws IOException;

    void leave(int member);

    void kill(int member);

    /** Disconnect a member from the others, but not from the database. */
    void isolate(int member);

    void heal();

    /** Set the round-trip time between the running members. */
    void delayNetwork(Duration roundTrip);

    String execute(int member, Request request);

    @Override
    void close();

    record Local(ClusterTestKit kit, Map<Integer, TestMember> members, NetworkDelay network) implements Members {

        Local(List<String> properties) {
            this(TestApplications.kit(Application.class).properties(properties.toArray(String[]::new)),
                    new ConcurrentHashMap<>(), new NetworkDelay());
        }

        @Override
        public void join(int member, String... properties) {
            this.members.put(member, this.kit.join(properties));
        }

        @Override
        public void leave(int member) {
            this.kit.leave(this.members.get(member));
        }

        @Override
        public void kill(int member) {
            this.kit.kill(this.members.get(member));
        }

        @Override
        public void isolate(int member) {
            this.kit.split(this.members.get(member));
        }

        @Override
        public void heal() {
            this.kit.heal();
        }

        @Override
        public void delayNetwork(Duration roundTrip) {
            this.network.setRoundTrip(roundTrip);
        }

        @Override
        public String execute(int member, Request request) {
            return Application.execute(request, this.members.get(member).context());
        }

        @Override
        public void close() {
            this.network.close();
            this.kit.close();
        }

    }

    record Jvms(JvmCluster cluster) implements Members {

        @Override
        public void join(int member, String... properties) throws IOException {
            this.cluster.join(member, properties);
        }

        @Override
        public void leave(int member) {
            this.cluster.stop(member);
        }

        @Override
        public void kill(int member) {
            this.cluster.kill(member);
        }

        @Override
        public void isolate(int member) {
            this.cluster.isolate(member);
        }

        @Override
        public void heal() {
            this.cluster.heal();
        }

        @Override
        public void delayNetwork(Duration roundTrip) {
            for (int running : this.cluster.running()) {
                assertThat(execute(running, (_, member) -> {
                    member.network.setRoundTrip(roundTrip);
                    return "";
                })).isEmpty();
            }
        }

        @Override
        public String execute(int member, Request request) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
                out.writeObject(request);
            }
            catch (IOException ex) {
                throw new UncheckedIOException(ex);
            }
            return Objects.requireNonNullElse(
                    this.cluster.sendAndWait(member, Base64.getEncoder().encodeToString(bytes.toByteArray())),
                    "error: member " + member + " is unreachable");
        }

        @Override
        public void close() {
            this.cluster.close();
        }

    }

}
