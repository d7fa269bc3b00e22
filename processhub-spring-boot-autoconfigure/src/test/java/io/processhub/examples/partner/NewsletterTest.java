package io.processhub.examples.partner;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import io.processhub.HubEntity;
import io.processhub.HubMessage;
import io.processhub.HubMessage.Priority;
import io.processhub.MessagePostponedException;
import io.processhub.MessagePostponedException.Extent;
import io.processhub.MessageSelector;
import io.processhub.ProcessHubTemplate;
import io.processhub.test.ChildTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs the manual's examples of groups, postponements and pauses in the kit for single
 * children.
 */
@Tag("messages")
@Tag("test-kits")
class NewsletterTest {

    @Test
    void messagesWaitForAPauseAndForTheirReceiversPostponements() {
        List<String> sent = new ArrayList<>();
        AtomicInteger rejections = new AtomicInteger();
        MailProvider provider = (text) -> {
            // A failing message would be a dead letter by then.
            if (text.equals("News") && rejections.incrementAndGet() <= 25) {
                throw new TooManyRequestsException();
            }
            sent.add(text);
        };
        try (ChildTestKit ada = ChildTestKit.entity(Recipient.class, "ada").with(provider).start();
                ChildTestKit bob = ChildTestKit.entity(Recipient.class, "bob").with(provider).connect(ada).start();
                ChildTestKit campaign = ChildTestKit.ofType(Campaign.class, "campaign", null).connect(ada).start()) {
            campaign.client(CampaignApi.class).suspend("acme");
            campaign.client(CampaignApi.class).send("acme", "ada", "News");
            assertThat(campaign.messagesIn("acme", Priority.LOW)).hasSize(1).isEqualTo(campaign.messages());
            assertThat(campaign.messagesIn("acme", Priority.NORMAL)).isEmpty();
            assertThat(campaign.messagesIn(null, Priority.LOW)).isEmpty();
            campaign.timePasses(Duration.ofMinutes(29));
            assertThat(rejections).hasValue(0);
            campaign.timePasses(Duration.ofMinutes(1));
            campaign.client(CampaignApi.class).send("other", "bob", "Offer");
            bob.timePasses(Duration.ofSeconds(19));
            assertThat(sent).isEmpty();
            bob.timePasses(Duration.ofSeconds(25 * 20));
            assertThat(sent).containsExactlyInAnyOrder("News", "Offer");
        }
    }

    interface MailProvider {

        void send(String text);

    }

    static class TooManyRequestsException extends RuntimeException {

        Duration retryAfter() {
            return Duration.ofSeconds(20);
        }

    }

    interface RecipientApi {

        void deliver(String text);

    }

    @HubEntity(value = "recipient", idleTimeout = "1m")
    record Recipient(MailProvider provider) implements RecipientApi {

        @Override
        public void deliver(String text) {
            try {
                provider.send(text);
            }
            catch (TooManyRequestsException ex) {
                throw new MessagePostponedException(ex.retryAfter(), Extent.LIMIT);
            }
        }

    }

    interface CampaignApi {

        void send(String tenant, String address, String text);

        void suspend(String tenant);

    }

    record Campaign(ProcessHubTemplate hub) implements CampaignApi {

        @Override
        public void send(String tenant, String address, String text) {
            hub.send(HubMessage.toEntity(RecipientApi.class, address, (recipient) -> recipient.deliver(text))
                .inGroup(tenant)
                .withPriority(Priority.LOW));
        }

        @Override
        public void suspend(String tenant) {
            hub.pauseMessages(MessageSelector.ofGroup(tenant), Duration.ofMinutes(30));
        }

    }

}
