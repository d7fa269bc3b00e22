package io.processhub.internal.cluster.discovery;

/** Finds the address at which other machines can reach this one. */
@FunctionalInterface
public interface HostAddress {

    /** Return an IP address of this machine. */
    String find();

}
