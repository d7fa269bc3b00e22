package io.processhub.sample;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Injects network faults between members. Each fault replaces the previous one. Packets
 * are dropped at the receiver, as a firewall would drop them, so the sender's operating
 * system does not notice.
 */
public final class Links {

    private static final Pattern COUNT = Pattern.compile("packets \\d+|\\d+ pkt");

    private final Net net;

    public Links(Net net) {
        this.net = net;
    }

    /** How a blocked packet is handled. */
    enum BlockMode {

        /** The packet is discarded silently. */
        DROP("counter drop"),

        /** The sender receives a TCP reset, which closes the connection. */
        REJECT("meta l4proto tcp counter reject with tcp reset");

        private final String rule;

        BlockMode(String rule) {
            this.rule = rule;
        }

    }

    /** A one-way link between two members. */
    record Route(int from, int to) {

        /** Return the links between members of different groups, in both directions. */
        static Set<Route> between(Collection<? extends Collection<Integer>> groups) {
            return groups.stream()
                .flatMap((group) -> groups.stream()
                    .filter((other) -> other != group)
                    .flatMap((other) -> oneWay(group, other).stream()))
                .collect(Collectors.toSet());
        }

        /** Return the links from one group of members to another. */
        static Set<Route> oneWay(Collection<Integer> from, Collection<Integer> to) {
            return from.stream()
                .flatMap((sender) -> to.stream().map((receiver) -> new Route(sender, receiver)))
                .collect(Collectors.toSet());
        }

    }

    /** Block the given links. */
    void cut(Set<Route> ways, BlockMode refusal) throws IOException {
        rules((member) -> ways.stream()
            .filter((way) -> way.to() == member)
            .map((way) -> "ip saddr " + Net.address(way.from()) + " " + refusal.rule)
            .collect(Collectors.joining("\n")));
    }

    /** Drop all packets between a member and the others. */
    public void isolate(int member) throws IOException {
        List<Integer> others = this.net.members().filter((other) -> other != member).boxed().toList();
        cut(Route.between(List.of(List.of(member), others)), BlockMode.DROP);
    }

    /**
     * Drop the packets that the given members send to a database, and let those of the
     * other members pass. Any other fault, and {@link #heal}, ends this one.
     */
    void hideDatabase(int port, Collection<Integer> members) throws IOException {
        Shell.run(this.net.members()
            .mapToObj((member) -> List.of("ip netns exec " + this.net.namespace(member) + " nft -f - <<END",
                    "table inet database {}", "flush table inet database", "table inet database {", "chain output {",
                    "type filter hook output priority 0;",
                    members.contains(member) ? "tcp dport " + port + " drop" : "", "}", "}", "END"))
            .flatMap(List::stream)
            .toList());
    }

    /** Drop the given percentage of packets at random. */
    void lose(int percent) throws IOException {
        rules((member) -> "numgen random mod 100 < " + percent + " counter drop");
    }

    /**
     * Delay each packet by 200 ms. If the kernel lacks netem, limit the links to 128
     * kbit/s instead, which delays queued packets by up to 500 ms.
     */
    void slow() throws IOException {
        Shell.run(this.net.members().mapToObj((member) -> {
            String command = "tc -n " + this.net.namespace(member) + " qdisc replace dev eth0 root ";
            return command + "netem delay 200ms 2>/dev/null || " + command + "tbf rate 128kbit burst 2kb latency 500ms";
        }).toList());
    }

    /**
     * Count the packets affected by the current fault, to verify that it had an effect.
     */
    long hits() throws IOException {
        List<String> script = new ArrayList<>();
        this.net.members()
            .forEach((member) -> script
                .addAll(List.of("ip netns exec " + this.net.namespace(member) + " nft list ruleset",
                        "tc -n " + this.net.namespace(member) + " -s qdisc show dev eth0")));
        return COUNT.matcher(Shell.run(script))
            .results()
            .mapToLong((count) -> Long.parseLong(count.group().replaceAll("\\D", "")))
            .sum();
    }

    /** Remove all faults. */
    public void heal() throws IOException {
        rules((member) -> "");
        Shell.run(this.net.members()
            .mapToObj(
                    (member) -> "tc -n " + this.net.namespace(member) + " qdisc del dev eth0 root 2>/dev/null || true")
            .toList());
    }

    private void rules(IntFunction<String> rules) throws IOException {
        List<String> script = new ArrayList<>();
        this.net.members()
            .forEach((member) -> script
                .addAll(List.of("ip netns exec " + this.net.namespace(member) + " nft -f - <<END", "flush ruleset",
                        "table inet faults {", "chain input {", "type filter hook input priority 0;",
                        "iifname != \"eth0\" accept", rules.apply(member), "}", "}", "END")));
        Shell.run(script);
    }

}
