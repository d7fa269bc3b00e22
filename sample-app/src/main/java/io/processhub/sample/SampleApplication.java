package io.processhub.sample;

import java.net.http.HttpClient;
import java.util.concurrent.Executors;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;

/**
 * Starts one member of the uptime monitor. Run it again to add a member to the cluster.
 */
@SpringBootApplication(proxyBeanMethods = false)
@EnableConfigurationProperties(SampleProperties.class)
public class SampleApplication {

    public static void main(String[] args) {
        SpringApplication application = new SpringApplication(SampleApplication.class);
        application.addInitializers(new FreePort());
        application.addInitializers(Database::addDefaults);
        application.run(args);
    }

    /**
     * Create the HTTP client that all monitors on this member share. It uses virtual
     * threads, so that no monitor waits for another monitor's request.
     */
    @Bean(destroyMethod = "shutdownNow")
    HttpClient httpClient(SampleProperties properties) {
        // Limit the connection pool. By default, it would hold an idle connection to
        // every monitored host.
        System.setProperty("jdk.httpclient.connectionPoolSize", String.valueOf(properties.callsAtOnce()));
        return HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(properties.timeout())
            .executor(Executors.newVirtualThreadPerTaskExecutor())
            .build();
    }

}
