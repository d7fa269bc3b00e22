package io.processhub.internal.spring.autoconfigure;

import io.processhub.HubNotRunningException;
import io.processhub.ProcessHubOperations;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.webmvc.test.autoconfigure.WebMvcTest;
import org.springframework.context.ApplicationContext;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.request.MockMvcRequestBuilders;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests a controller's slice, which has no hub. */
@Tag("configuration")
@Tag("test-kits")
@Tag("variation")
@WebMvcTest(properties = "processhub.calls.problem-details=true")
@ContextConfiguration(classes = WebSliceTest.Orders.class)
class WebSliceTest {

    @Test
    void theSliceConvertsTheHubsExceptions(@Autowired MockMvc mvc, @Autowired ApplicationContext context)
            throws Exception {
        assertThat(mvc.perform(MockMvcRequestBuilders.get("/orders")).andReturn().getResponse().getStatus())
            .isEqualTo(503);
        assertThat(context.getBeanNamesForType(ProcessHubOperations.class)).isEmpty();
    }

    @RestController
    static class Orders {

        @GetMapping("/orders")
        String list() {
            throw new HubNotRunningException("stopped");
        }

    }

}
