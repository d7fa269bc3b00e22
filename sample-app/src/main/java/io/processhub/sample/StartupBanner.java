package io.processhub.sample;

import io.processhub.ProcessHubTemplate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;

/** Logs this member's address and a few URLs to try once the application is ready. */
@Component
final class StartupBanner {

    private static final Logger log = LoggerFactory.getLogger(StartupBanner.class);

    private final ProcessHubTemplate hub;

    private final Environment environment;

    StartupBanner(ProcessHubTemplate hub, Environment environment) {
        this.hub = hub;
        this.environment = environment;
    }

    @EventListener(ApplicationReadyEvent.class)
    void ready() {
        String base = "http://" + this.environment.getProperty("server.address", "localhost") + ":"
                + this.environment.getProperty("local.server.port");
        log.info("""

                Uptime monitor is listening on {}
                  Dashboard: {}/actuator/processhub/dashboard
                  Monitors:  {}/monitors
                  Cluster:   {}/cluster
                  Members:   {} (this member: {}, PID {})
                To add a member to the cluster, run the same command in another terminal.""", base, base, base, base,
                this.hub.members().size(), this.hub.localMember().id(), ProcessHandle.current().pid());
    }

}
