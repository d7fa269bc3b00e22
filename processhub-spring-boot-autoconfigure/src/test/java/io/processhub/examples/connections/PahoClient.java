package io.processhub.examples.connections;

import java.net.URI;
import java.nio.charset.StandardCharsets;

import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;

/** Paho acknowledges a message once its callback has returned. */
class PahoClient implements FeedClient {

    @Override
    public AutoCloseable connect(URI url, long after, FeedListener listener) throws MqttException {
        MqttClient client = new MqttClient(url.toString(), "paho", new MemoryPersistence());
        client.setCallback(new MqttCallback() {
            public void messageArrived(String topic, MqttMessage message) {
                listener.onEvent(new String(message.getPayload(), StandardCharsets.UTF_8));
            }

            public void connectionLost(Throwable cause) {
                listener.onDisconnect(cause);
            }

            public void deliveryComplete(IMqttDeliveryToken token) {
            }
        });
        MqttConnectOptions options = new MqttConnectOptions();
        options.setCleanSession(false);
        client.connect(options);
        client.subscribe("events", 1);
        return () -> {
            try (client) {
                client.disconnect();
            }
        };
    }

}
