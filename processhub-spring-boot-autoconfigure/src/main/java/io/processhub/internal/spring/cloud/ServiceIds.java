package io.processhub.internal.spring.cloud;

import org.springframework.core.env.Environment;

/** Determines the service ID under which the members of a cluster are registered. */
public final class ServiceIds {

    private ServiceIds() {
    }

    /** Return the configured service ID, which defaults to the application name. */
    public static String own(Environment environment) {
        String name = environment.getProperty("spring.application.name", "application");
        return environment.getProperty("processhub.cluster.join.service-id", name).strip();
    }

}
