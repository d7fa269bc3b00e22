package io.processhub.examples.connections;

import java.net.URI;
import java.nio.charset.StandardCharsets;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt3.Mqtt3AsyncClient;
import com.hivemq.client.mqtt.mqtt3.Mqtt3Client;

/** By default, HiveMQ's client acknowledges a message before its callback has run. */
class HiveMqClient implements FeedClient {

    @Override
    public AutoCloseable connect(URI url, long after, FeedListener listener) {
        Mqtt3AsyncClient client = Mqtt3Client.builder()
            .identifier("hivemq")
            .serverHost(url.getHost())
            .serverPort(url.getPort())
            .addDisconnectedListener((context) -> listener.onDisconnect(context.getCause()))
            .buildAsync();
        boolean manualAcknowledgment = true;
        client.publishes(MqttGlobalPublishFilter.ALL, (publish) -> {
            try {
                listener.onEvent(new String(publish.getPayloadAsBytes(), StandardCharsets.UTF_8));
                publish.acknowledge();
            }
            catch (RuntimeException ex) {
                // The instance is ending, and the broker repeats the event.
            }
        }, Thread::startVirtualThread, manualAcknowledgment);
        client.connectWith()
            .cleanSession(false)
            .send()
            .thenCompose((_) -> client.subscribeWith().topicFilter("events").qos(MqttQos.AT_LEAST_ONCE).send())
            .join();
        return () -> client.disconnect().join();
    }

}
