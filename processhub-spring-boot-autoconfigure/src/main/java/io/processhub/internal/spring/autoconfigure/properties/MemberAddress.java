package io.processhub.internal.spring.autoconfigure.properties;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.processhub.internal.hazelcast.HostAndPort;
import io.processhub.internal.hazelcast.ListedMembers;

/** Validates and resolves the member addresses in the configuration. */
public final class MemberAddress {

    private static final int LAST_PORT = 65_535;

    /**
     * Matches Hazelcast's address ranges, such as {@code 10.1.*.*} and {@code
     * 10.1.1.1-7}.
     */
    private static final Pattern RANGE = Pattern.compile("[0-9.]*[*-][0-9.*-]*");

    private static final Pattern HOST = Pattern.compile("([\\p{Alnum}._*-]+|\\[[0-9A-Fa-f:.%]+])(?::(.*))?");

    private MemberAddress() {
    }

    /** Return whether the address of another member is a host with an optional port. */
    public static boolean isRemote(String address) {
        Matcher parts = HOST.matcher(address);
        return parts.matches() && (parts.group(2) == null || isPort(parts.group(2))) || isLiteral(address);
    }

    private static boolean isPort(String text) {
        return text.matches("\\d{1,5}") && Integer.parseInt(text) >= 1 && Integer.parseInt(text) <= LAST_PORT;
    }

    /** Return whether this member can listen on the address. */
    static boolean isLocal(String address) {
        if (isRange(address)) {
            return true;
        }
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.ofLiteral(address))) {
            return !socket.getInetAddress().isAnyLocalAddress();
        }
        catch (IllegalArgumentException | IOException ex) {
            return false;
        }
    }

    /**
     * Resolve a host name such as {@code localhost} to an address of this machine. Any
     * other value is returned unchanged.
     */
    public static String resolved(String address) {
        if (!isRange(address) && !isLiteral(address)) {
            try {
                for (InetAddress found : InetAddress.getAllByName(address)) {
                    if (isLocal(found.getHostAddress())) {
                        return found.getHostAddress();
                    }
                }
            }
            catch (UnknownHostException ex) {
                // The invalid address is reported later, where it is used.
            }
        }
        return address;
    }

    /**
     * Convert an advertised address to an IP address and a port.
     * @throws IllegalArgumentException if it is malformed or its host is unknown
     */
    public static String advertised(String address, int defaultPort) {
        String problem = "advertised-address: " + address
                + " (expected: a known host other than the wildcard address, optionally with a port from 1 to 65535)";
        if (!isRemote(address)) {
            throw new IllegalArgumentException(problem);
        }
        try {
            HostAndPort parts = HostAndPort.parse(address, defaultPort);
            InetAddress host = InetAddress.getByName(parts.host());
            if (host.isAnyLocalAddress()) {
                throw new IllegalArgumentException(problem);
            }
            return ListedMembers.format(host.getHostAddress(), parts.port());
        }
        catch (UnknownHostException ex) {
            throw new IllegalArgumentException(problem, ex);
        }
    }

    private static boolean isRange(String address) {
        return RANGE.matcher(address).matches();
    }

    private static boolean isLiteral(String address) {
        try {
            return !InetAddress.ofLiteral(address).getHostAddress().isEmpty();
        }
        catch (IllegalArgumentException ex) {
            return false;
        }
    }

}
