package io.processhub.examples.trades;

import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** The application that docs/guides/testing.md tests. */
@SpringBootApplication
class TradesApplication {

    @Bean
    Exchange exchange() {
        return (symbol, after) -> after + 1;
    }

}
