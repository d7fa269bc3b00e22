package io.processhub.sample;

import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

import io.processhub.support.Prerequisites;

/**
 * A network with one namespace per member, numbered from 1. Each namespace has two links.
 * Faults are injected on {@code eth0}, which leads to the other members through a bridge
 * in a separate namespace. The control link, {@code ctl}, leads to this JVM and is never
 * disturbed.
 * <p>
 * The network is removed when it is closed or when the JVM exits. If the JVM is killed,
 * the next run removes the leftovers.
 */
public final class Net implements AutoCloseable {

    private static final String PREFIX = "ph";

    private final String name = PREFIX + ProcessHandle.current().pid();

    private final int members;

    private final String control;

    private final Thread atExit = new Thread(this::remove);

    /** Create the network, or skip the test if namespaces cannot be created. */
    public static Net createOrSkip(int members) {
        try {
            return new Net(members);
        }
        catch (IOException ex) {
            throw Prerequisites.missing("requires root, iproute2, nftables and network namespaces: " + ex.getMessage());
        }
    }

    private Net(int members) throws IOException {
        this.members = members;
        removeLeftovers();
        this.control = freeControlNetwork();
        Runtime.getRuntime().addShutdownHook(this.atExit);
        try {
            Shell.run(building());
        }
        catch (IOException ex) {
            close();
            throw ex;
        }
    }

    private List<String> building() {
        String hub = namespace(0);
        List<String> script = new ArrayList<>(
                List.of("nft --version", "ip netns add " + hub, "ip -n " + hub + " link add br0 type bridge",
                        "ip -n " + hub + " link set br0 up", "ip link add " + this.name + " type bridge",
                        "ip addr add " + this.control + "254/24 dev " + this.name, "ip link set " + this.name + " up"));
        for (int member = 1; member <= this.members; member++) {
            String its = namespace(member);
            String port = this.name + "." + member;
            script.addAll(List.of("ip netns add " + its, "ip -n " + its + " link set lo up",
                    "ip -n " + hub + " link add port" + member + " type veth peer name eth0 netns " + its,
                    "ip -n " + hub + " link set port" + member + " master br0 up",
                    "ip -n " + its + " addr add " + address(member) + "/24 dev eth0",
                    "ip -n " + its + " link set eth0 up",
                    "ip link add " + port + " type veth peer name ctl netns " + its,
                    "ip link set " + port + " master " + this.name + " up",
                    "ip -n " + its + " addr add " + controlAddress(member) + "/24 dev ctl",
                    "ip -n " + its + " link set ctl up"));
        }
        return script;
    }

    String namespace(int member) {
        return this.name + "-" + member;
    }

    /**
     * Return the command prefix that runs a program in a member's namespace. {@code ip
     * netns exec} would remount {@code /sys}, which hides a CPU limit from the JVM.
     */
    public List<String> launcher(int member) {
        return List.of("nsenter", "--net=/var/run/netns/" + namespace(member));
    }

    /** Return the address at which other members reach the member. */
    public static String address(int member) {
        return "10.77.0." + member;
    }

    /** Return the address at which this JVM reaches the member. */
    public String controlAddress(int member) {
        return this.control + member;
    }

    /** Return the address at which members reach this JVM. */
    public InetAddress here() throws IOException {
        return InetAddress.getByName(this.control + "254");
    }

    /** Return the number of packets that a member has sent to the other members. */
    long sentPackets(int member) throws IOException {
        return Long.parseLong(Shell
            .run(List.of("ip netns exec " + namespace(member) + " cat /sys/class/net/eth0/statistics/tx_packets"))
            .strip());
    }

    IntStream members() {
        return IntStream.rangeClosed(1, this.members);
    }

    private static String freeControlNetwork() throws IOException {
        String used = Shell.run(List.of("ip -4 addr", "ip -4 route"));
        return ThreadLocalRandom.current()
            .ints(1, 255)
            .mapToObj((number) -> "10.78." + number + ".")
            .filter((network) -> !used.contains(" " + network))
            .findFirst()
            .orElseThrow();
    }

    private static void removeLeftovers() throws IOException {
        Pattern.compile(PREFIX + "(\\d+)")
            .matcher(Shell.run(List.of("ip netns list", "ip -br link")))
            .results()
            .filter((found) -> ProcessHandle.of(Long.parseLong(found.group(1))).isEmpty())
            .map(MatchResult::group)
            .distinct()
            .toList()
            .forEach(Net::remove);
    }

    private void remove() {
        remove(this.name);
    }

    /**
     * Remove a network and kill its processes. The links are deleted explicitly, because
     * a socket that cannot reach its peer keeps a deleted namespace alive for minutes.
     */
    private static void remove(String name) {
        try {
            Shell.run(List.of("for ns in $(ip netns list | grep -o '^" + name + "-[0-9]*'); do",
                    "ip netns pids $ns | xargs -r kill -9 2>/dev/null || true", "ip netns del $ns", "done",
                    "for link in $(ip -br link | grep -oE '^" + name + "(\\.[0-9]+)?\\b'); do",
                    "ip link del $link 2>/dev/null || true", "done"));
        }
        catch (IOException ex) {
            System.err.println("Failed to remove network " + name + ": " + ex.getMessage());
        }
    }

    @Override
    public void close() {
        remove();
        try {
            Runtime.getRuntime().removeShutdownHook(this.atExit);
        }
        catch (IllegalStateException ending) {
            // The JVM is shutting down. The hook will run and find nothing to remove.
        }
    }

}
