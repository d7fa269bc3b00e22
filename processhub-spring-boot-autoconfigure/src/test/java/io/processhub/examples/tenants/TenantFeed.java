package io.processhub.examples.tenants;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.HubProcess;

/**
 * The child for one tenant. It records which tenants are running, and with which plan,
 * for the test.
 */
@HubProcess("tenant-feed")
class TenantFeed implements ChildProcess<TenantFeed.Args> {

    record Args(String plan) {
    }

    static final Map<String, String> RUNNING = new ConcurrentHashMap<>();

    static final Set<String> TWICE = ConcurrentHashMap.newKeySet();

    public void run(ChildContext<Args> child) throws Exception {
        if (RUNNING.put(child.key().value(), child.args().plan()) != null) {
            TWICE.add(child.key().value());
        }
        try {
            child.sleep(Duration.ofDays(1));
        }
        finally {
            RUNNING.remove(child.key().value());
        }
    }

}
