package io.processhub.test;

import java.nio.charset.StandardCharsets;
import java.util.Scanner;

import io.processhub.ChildRecord;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.SleepingChild;

import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;

/**
 * An application that runs alongside its own tests. It prints its member count and
 * children for each line on standard input.
 */
@SpringBootConfiguration
@EnableAutoConfiguration
@Import(SleepingChild.class)
class LiveApplication {

    public static void main(String[] args) {
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(LiveApplication.class).run(args);
                Scanner input = new Scanner(System.in, StandardCharsets.UTF_8)) {
            ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
            while (input.hasNextLine()) {
                System.out.println(input.nextLine() + ": " + hub.members().size() + " member, "
                        + hub.children().stream().map(ChildRecord::key).toList());
            }
        }
    }

}
