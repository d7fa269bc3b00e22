package io.processhub.internal.spring.test;

import java.util.concurrent.locks.ReentrantLock;

import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Lets several applications start in one JVM at the same time. They prepare their
 * environments in turn, because that step also initializes the JVM-wide logging system,
 * which is not thread-safe. The rest runs concurrently, because a member may wait for
 * others.
 */
public final class ConcurrentStartup {

    private static final ReentrantLock PREPARING = new ReentrantLock();

    private ConcurrentStartup() {
    }

    /** Start an application that the caller must close. */
    public static ConfigurableApplicationContext run(SpringApplicationBuilder application, String... arguments) {
        PREPARING.lock();
        try {
            return application.initializers((_) -> release()).run(arguments);
        }
        finally {
            release();
        }
    }

    private static void release() {
        if (PREPARING.isHeldByCurrentThread()) {
            PREPARING.unlock();
        }
    }

}
