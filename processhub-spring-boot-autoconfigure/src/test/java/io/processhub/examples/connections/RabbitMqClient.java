package io.processhub.examples.connections;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DeliverCallback;

/** RabbitMQ's tutorials acknowledge automatically, or in a {@code finally} block. */
class RabbitMqClient implements FeedClient {

    @Override
    public AutoCloseable connect(URI url, long after, FeedListener listener) throws Exception {
        ConnectionFactory factory = new ConnectionFactory();
        factory.setUri(url);
        factory.setAutomaticRecoveryEnabled(false);
        Connection connection = factory.newConnection();
        try {
            consume(connection.createChannel(), listener);
            return connection::abort;
        }
        catch (IOException | RuntimeException ex) {
            connection.abort();
            throw ex;
        }
    }

    private void consume(Channel channel, FeedListener listener) throws IOException {
        DeliverCallback forward = (_, delivery) -> {
            try {
                listener.onEvent(new String(delivery.getBody(), StandardCharsets.UTF_8));
                channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
            }
            catch (IOException | RuntimeException ex) {
                // The instance or its connection is ending, and the broker repeats the
                // event.
            }
        };
        boolean autoAck = false;
        boolean exclusive = true;
        channel.basicQos(100);
        channel.basicConsume("events", autoAck, "", false, exclusive, null, forward,
                (_) -> listener.onDisconnect(new IOException("The consumer was canceled")),
                (_, signal) -> listener.onDisconnect(signal));
    }

}
