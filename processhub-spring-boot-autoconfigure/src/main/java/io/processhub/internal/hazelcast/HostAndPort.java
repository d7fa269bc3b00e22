package io.processhub.internal.hazelcast;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An entry of a member list. An IPv6 host has neither brackets nor a scope. */
public record HostAndPort(String host, int port) {

    /** An IPv6 address can have a port only if it is in brackets. */
    private static final Pattern WITH_PORT = Pattern.compile("([^:]+|\\[.*:.*]):([^:]*)");

    /**
     * Split an entry as Hazelcast does, without a DNS lookup.
     * @throws NumberFormatException if the port is not a number
     */
    public static HostAndPort parse(String entry, int defaultPort) {
        Matcher parts = WITH_PORT.matcher(entry);
        String host = parts.matches() ? parts.group(1) : entry;
        String plain = host.contains(":") ? host.replaceFirst("^\\[(.*?)].*", "$1").replaceFirst("%.*", "") : host;
        return new HostAndPort(plain, parts.hasMatch() ? Integer.parseInt(parts.group(2)) : defaultPort);
    }

}
