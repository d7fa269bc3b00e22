package io.processhub.internal.hazelcast.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.stream.Stream;

import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import io.processhub.support.HazelcastMembers;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCa;
import io.processhub.support.TestCa.Identity;
import org.assertj.core.api.AbstractThrowableAssert;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Tests that unsuitable TLS settings are reported with their cause. */
@Tag("security")
@Tag("configuration")
@Tag("extended")
class TlsSettingsClusterTest {

    private final Path files;

    private final TestCa ca;

    TlsSettingsClusterTest(@TempDir Path files) throws IOException {
        this.files = files;
        this.ca = new TestCa(files, "ca");
    }

    @Test
    void incompleteSettingsFailTheStart() throws IOException {
        String[] complete = this.ca.issue("a").writeTo(this.files);
        assertFails("processhub.cluster.ssl.bundle=typo").hasStackTraceContaining("'typo', which does not exist");
        assertFails("processhub.cluster.ssl.bundle=").hasStackTraceContaining("remove the property to turn TLS off");
        assertFails("processhub.cluster.ssl.allowed-names=a").hasStackTraceContaining("ssl.bundle to be set too");
        assertFails(without(complete, "truststore")).hasStackTraceContaining("it has no truststore");
        assertFails(without(complete, "keystore")).hasStackTraceContaining("it has no keystore");
        assertFails(without(complete, "private-key")).hasStackTraceContaining("it has no keystore");
        assertFails(this.ca.issue("a").writeTo(this.files, "processhub.cluster.ssl.allowed-names=CN=a,O=b"))
            .hasStackTraceContaining("without CN=");
        assertFails(this.ca.issue("a")
            .writeTo(this.files, "spring.ssl.bundle.pem.cluster.options.enabled-protocols=TLSv1.2"))
            .hasStackTraceContaining("do not include TLSv1.3");
        Files.writeString(this.files.resolve("tls.key"), "not a key");
        assertFails(complete).hasStackTraceContaining("The SSL bundle 'cluster'");
    }

    @Test
    void hazelcastOfTheApplicationFailsTheStart() throws IOException {
        String[] properties = this.ca.issue("a").writeTo(this.files);
        for (Class<?> beans : List.of(OwnConfig.class, OwnInstance.class)) {
            assertFails(List.of(TlsMembers.Application.class, beans), properties)
                .hasStackTraceContaining("can protect only the Hazelcast member that it configures itself");
        }
    }

    @Test
    void selfTestExplainsUnusableCertificates() throws Exception {
        Identity good = this.ca.issue("a");
        assertThat(selfTest(good)).isNull();
        assertThat(selfTest(this.ca.issue("a", "extendedKeyUsage=serverAuth"))).contains("TLS client authentication");
        assertThat(selfTest(good.trusting(new TestCa(this.files, "other")))).contains("not signed by a valid CA");
        Identity expired = this.ca.issueExpired("a");
        assertThat(selfTest(new Identity(expired.certificate(), expired.key(), expired.certificate())))
            .as("a certificate that is itself in the truststore")
            .contains("expired at");
    }

    @Test
    void allowedNamesMatchTheCommonNameAndAlternativeNames() throws Exception {
        Identity member = this.ca.issue("Orders", "subjectAltName=DNS:a.orders.example,URI:spiffe://example/Orders");
        for (String name : List.of("orders", "A.orders.example", "*.orders.example", "spiffe://example/Orders")) {
            assertThat(selfTest(member, name)).as(name).isNull();
        }
        for (String name : List.of("order", "orders.example", "*.billing.example", "spiffe://example/orders", "ca")) {
            assertThat(selfTest(member, name)).as(name).contains("has no name in");
        }
    }

    @Test
    void filesSavedOnWindowsAreAccepted() throws Exception {
        Identity member = this.ca.issue("a");
        assertThat(
                selfTest(new Identity(windows(member.certificate()), windows(member.key()), windows(member.trusted()))))
            .isNull();
    }

    private static String windows(String text) {
        return "\uFEFF" + text.replace("\n", "\r\n");
    }

    private static @Nullable String selfTest(Identity identity, String... allowedNames)
            throws GeneralSecurityException {
        return new TlsContext(identity.bundle(), List.of(allowedNames)).selfTest();
    }

    private static String[] without(String[] properties, String part) {
        return Stream.of(properties).filter((property) -> !property.contains(part)).toArray(String[]::new);
    }

    private static AbstractThrowableAssert<?, ?> assertFails(String... properties) {
        return assertFails(List.of(TlsMembers.Application.class), properties);
    }

    private static AbstractThrowableAssert<?, ?> assertFails(List<Class<?>> sources, String... properties) {
        return assertThatThrownBy(() -> new TestApplications().start(sources, properties).close());
    }

    static class OwnConfig {

        @Bean
        Config hazelcastConfig() {
            return HazelcastMembers.singleMemberConfig();
        }

    }

    static class OwnInstance {

        @Bean(destroyMethod = "shutdown")
        HazelcastInstance hazelcast() {
            return Hazelcast.newHazelcastInstance(HazelcastMembers.singleMemberConfig());
        }

    }

}
