package com.example.prices;

import io.processhub.ChildSpec;
import io.processhub.ProcessHubTemplate;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

@SpringBootApplication
public class PricesApplication {

    public static void main(String[] args) {
        SpringApplication.run(PricesApplication.class, args);
    }

    @RestController
    record FeedController(ProcessHubTemplate hub) {

        @PostMapping("/feeds/{id}")
        void start(@PathVariable String id) {
            hub.start(ChildSpec.of(id, PriceFeed.class)).join().orThrow();
        }

        @GetMapping("/feeds/{id}")
        String status(@PathVariable String id) {
            return hub.client(Feed.class, id).status();
        }

        @PostMapping("/feeds/{id}/disconnect")
        void disconnect(@PathVariable String id) {
            hub.client(Feed.class, id).disconnect();
        }

    }

}
