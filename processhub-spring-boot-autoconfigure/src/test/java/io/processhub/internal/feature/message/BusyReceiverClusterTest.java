package io.processhub.internal.feature.message;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.HubEntity;
import io.processhub.MessageSelector;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.awaitility.Awaitility.await;

/** A message begins although much other work is in front of it. */
@Tag("messages")
@Tag("extended")
class BusyReceiverClusterTest {

    private final TestApplications cluster = TestApplications.withPreset(H2Databases.url());

    private final AtomicBoolean ending = new AtomicBoolean();

    @AfterEach
    void close() {
        this.ending.set(true);
        this.cluster.close();
        Mailing.reset();
    }

    /** With a backlog, no permit is free when the message reaches the receiver. */
    @ParameterizedTest
    @ValueSource(ints = { 0, 1500 })
    void aLimitedMessageDoesNotWaitForSlowCallsToEnd(int backlog) {
        ProcessHubTemplate hub = this.cluster.startHub(Mailing.class, Mailing.LIMIT + "types=mail",
                Mailing.LIMIT + "max-concurrent=2");
        Mailing.partner = (text) -> Thread.sleep(this.ending.get() ? 0 : text.equals("call") ? 1100 : 600);
        Stream.generate(() -> hub.entity(Mailing.MailApi.class, "busy"))
            .limit(2)
            .forEach((mail) -> Thread.startVirtualThread(() -> callUntilTheEnd(mail)));
        Mailing.awaitMore(2);
        Mailing.send(hub, "other", backlog);

        hub.send(Mailing.message("busy", "message").inGroup("own"));

        await().until(() -> Mailing.texts().contains("message"));
    }

    private void callUntilTheEnd(Mailing.MailApi mail) {
        try {
            while (!this.ending.get()) {
                mail.submit("call");
            }
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }

    @Tag("long")
    @Test
    void aMessageIsFoundBehindAThousandSendersThatAPauseHoldsBack() {
        ProcessHubTemplate hub = this.cluster.start(List.of(Mailing.class, Sender.class))
            .getBean(ProcessHubTemplate.class);
        hub.pauseMessages(MessageSelector.ofGroup("paused"));
        IntStream.range(0, 1000).forEach((i) -> hub.entity(SenderApi.class, "s" + i).send());

        hub.send(Mailing.message("shared", "free").inGroup("open"));

        await().until(() -> Mailing.texts().equals(List.of("free")));
    }

    interface SenderApi {

        void send();

    }

    /** Only a child's messages keep their order across groups. */
    @HubEntity("sender")
    record Sender(ProcessHubTemplate hub) implements SenderApi {

        @Override
        public void send() {
            this.hub.send(Mailing.message("shared", "paused").inGroup("paused"));
            this.hub.send(Mailing.message("shared", "held back").inGroup("open"));
        }

    }

}
