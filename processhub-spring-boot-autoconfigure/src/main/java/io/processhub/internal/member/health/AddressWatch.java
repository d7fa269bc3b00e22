package io.processhub.internal.member.health;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Duration;
import java.util.function.Consumer;

import io.processhub.MemberId;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.member.context.MemberContext;
import io.processhub.internal.member.setup.HubSetup;
import io.processhub.internal.member.view.HubView;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.thread.Job;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Detects that this member's IP address has disappeared from its machine. Such a member
 * still reaches the database, but no other member can ever reach it again. It must
 * therefore evict none of them, and ends its hub unless the address returns in time. A
 * member that was alone continues. Thread-safe.
 */
public final class AddressWatch {

    private static final Logger log = EscapingLogger.of(AddressWatch.class);

    /** The address, or {@code null} if this machine never had it or cannot lose it. */
    private final @Nullable InetAddress address;

    private final MemberId self;

    private final HubView view;

    private final Duration timeout;

    private final Consumer<String> end;

    private boolean assigned = true;

    /** When the hub ends, or {@code null} if it is not going to. */
    private @Nullable Long deadline;

    /**
     * Create a watch.
     * @param end ends the hub, for the given reason
     */
    public AddressWatch(HubSetup setup, MemberContext member, Consumer<String> end) {
        InetAddress own = setup.cluster().inetAddress();
        this.address = (!own.isLoopbackAddress() && isAssigned(own, false)) ? own : null;
        this.self = member.id();
        this.view = member.view();
        this.timeout = setup.removalTimeout().minusSeconds(1);
        this.end = end;
    }

    private static boolean isAssigned(InetAddress address, boolean ifUnknown) {
        try {
            return NetworkInterface.getByInetAddress(address) != null;
        }
        catch (SocketException ex) {
            log.debug("Failed to list the addresses of this machine.", ex);
            return ifUnknown;
        }
    }

    public Job job() {
        return Job.onDemand(Duration.ofMillis(500), "check this member's address", () -> {
            check();
            return this.address != null;
        });
    }

    /** Must also be called before the coordinator learns of a membership change. */
    public synchronized void check() {
        InetAddress own = this.address;
        if (own == null || this.view.hasEnded()) {
            return;
        }
        if (this.assigned != isAssigned(own, this.assigned)) {
            this.assigned = !this.assigned;
            boolean lost = !this.assigned && !isAlone();
            this.deadline = lost ? Time.after(this.timeout) : null;
            this.view.post(new CoordinatorInput.AddressLost(lost));
            log.warn(this.assigned ? "This member's address, {}, has returned."
                    : "This member's address, {}, is no longer assigned to its machine. Other members cannot reach"
                            + " this one until the address returns or the application is restarted.",
                    own.getHostAddress());
        }
        if (this.deadline != null && Time.hasPassed(this.deadline)) {
            this.deadline = null;
            this.end.accept("its address, " + own.getHostAddress() + ", is no longer assigned to this machine");
        }
    }

    private boolean isAlone() {
        return this.view.quorum().held() && this.view.quorum().required() <= 1
                && this.view.members().stream().allMatch((member) -> member.id().equals(this.self));
    }

}
