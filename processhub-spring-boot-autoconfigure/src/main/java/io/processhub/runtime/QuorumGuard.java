package io.processhub.runtime;

/**
 * Makes the registry map reject writes on nodes that see too few other nodes. This is
 * defense in depth: it is coarser and reacts later than the lease, so no guarantee may
 * depend on it alone.
 */
public interface QuorumGuard {

    /**
     * Set the number of nodes that must be connected. This method may be called from any
     * thread and returns immediately. The change may take effect slightly later.
     * @param members the required number of nodes, or 0 for no minimum
     */
    void require(int members);

}
