package io.processhub.internal.spring.actuate;

import java.util.function.Supplier;

import io.processhub.internal.support.logging.EscapingLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.boot.actuate.autoconfigure.web.server.ManagementPortType;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.env.Environment;

/**
 * Logs the port and path of the dashboard when the application is ready.
 */
public final class DashboardLocationLogger implements ApplicationListener<ApplicationReadyEvent> {

    private static final Logger log = EscapingLogger.of(DashboardLocationLogger.class);

    private final Dashboard dashboard;

    private final Supplier<@Nullable String> endpointPath;

    /**
     * Create an instance.
     * @param endpointPath supplies the endpoint's path, or {@code null} if it is not
     * exposed on the web
     */
    public DashboardLocationLogger(Dashboard dashboard, Supplier<@Nullable String> endpointPath) {
        this.dashboard = dashboard;
        this.endpointPath = endpointPath;
    }

    @Override
    public void onApplicationEvent(ApplicationReadyEvent event) {
        Environment environment = event.getApplicationContext().getEnvironment();
        ManagementPortType type = ManagementPortType.get(environment);
        boolean separate = type == ManagementPortType.DIFFERENT;
        String port = environment.getProperty(separate ? "local.management.port" : "local.server.port");
        String path = (port != null && type != ManagementPortType.DISABLED) ? this.endpointPath.get() : null;
        if (path == null) {
            return;
        }
        String root = separate ? environment.getProperty("management.server.base-path", "")
                : String.join("/", environment.getProperty("server.servlet.context-path", ""),
                        environment.getProperty("spring.mvc.servlet.path", ""),
                        environment.getProperty("spring.webflux.base-path", ""));
        log.info("The ProcessHub dashboard is available on port {} at {}", port,
                String.join("/", "", root, path, this.dashboard.pageSegment()).replaceAll("/+", "/"));
    }

}
