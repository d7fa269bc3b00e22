package io.processhub.internal.hazelcast;

import com.hazelcast.internal.util.AddressUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Tests that the hub and Hazelcast read a member list in the same way. */
@Tag("cluster")
class HostAndPortTest {

    @ParameterizedTest
    @ValueSource(strings = { "", "host", "host:1", "host:-1", "a%b:1", "10.0.0.1-5", "10.0.0.*:1", ":1", "::1",
            "::1:5702", "[::1]", "[::1]:1", "[::1", "[::1]1", "[host]:1", "fe80::1%eth0", "[fe80::1%eth0]:1",
            "::ffff:10.0.0.1", "http://host:1", "a:1,b:2" })
    void entryIsSplitAsByHazelcast(String entry) {
        AddressUtil.AddressHolder expected = AddressUtil.getAddressHolder(entry, 5701);
        assertThat(HostAndPort.parse(entry, 5701))
            .isEqualTo(new HostAndPort(expected.getAddress(), expected.getPort()));
    }

    @ParameterizedTest
    @ValueSource(strings = { "host:", "host:port", "http://host", "[::1]:", "[::1]:port" })
    void portMustBeANumber(String entry) {
        assertThatThrownBy(() -> AddressUtil.getAddressHolder(entry, 5701)).isInstanceOf(NumberFormatException.class);
        assertThatThrownBy(() -> HostAndPort.parse(entry, 5701)).isInstanceOf(NumberFormatException.class);
    }

}
