package io.processhub.internal.feature.message;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import io.processhub.HubEntity;
import io.processhub.HubMessage;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.Counters;

import org.springframework.context.annotation.Import;

import static org.awaitility.Awaitility.await;

/** An application whose entities call a partner that each test defines. */
@Import(Mailing.Mail.class)
class Mailing extends Counters.Worker {

    static final String LIMIT = "processhub.messages.receivers.partner.";

    /** The requests in the order in which they began. */
    static final List<Request> requests = Collections.synchronizedList(new ArrayList<>());

    static volatile Partner partner = (_) -> {
    };

    record Request(String text, long nanos) {
    }

    interface Partner {

        void serve(String text) throws InterruptedException;

    }

    interface MailApi {

        void submit(String text) throws InterruptedException;

    }

    @HubEntity(value = "mail", idleTimeout = "10m")
    static class Mail implements MailApi {

        @Override
        public void submit(String text) throws InterruptedException {
            requests.add(new Request(text, System.nanoTime()));
            partner.serve(text);
        }

    }

    static void reset() {
        requests.clear();
        partner = (_) -> {
        };
    }

    static HubMessage message(String receiver, String text) {
        return HubMessage.toEntity(MailApi.class, receiver, (mail) -> mail.submit(text));
    }

    /** Send messages whose text is their group, each to another receiver. */
    static void send(ProcessHubTemplate hub, String group, int count) {
        IntStream.range(0, count).forEach((i) -> hub.send(message(group + i, group).inGroup(group)));
    }

    static List<String> texts() {
        return List.copyOf(requests).stream().map(Request::text).toList();
    }

    static void awaitMore(int count) {
        int expected = requests.size() + count;
        await().until(() -> requests.size() >= expected);
    }

    /**
     * Return how many other requests begin between the sending of a message and its own.
     */
    static int startsBefore(ProcessHubTemplate hub, UnaryOperator<HubMessage> options) {
        String text = UUID.randomUUID().toString();
        hub.send(options.apply(message(text, text)));
        int before = requests.size();
        await().until(() -> texts().contains(text));
        return texts().indexOf(text) - before;
    }

}
