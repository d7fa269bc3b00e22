package io.processhub.examples.connections;

import java.net.URI;

/** Connects to an upstream, and forwards its events. */
interface FeedClient {

    /**
     * Open a connection.
     * @param after the cursor, which an upstream with acknowledgments does not need
     */
    AutoCloseable connect(URI url, long after, FeedListener listener) throws Exception;

    static FeedClient named(String name) {
        return switch (name) {
            case "paho" -> new PahoClient();
            case "hivemq" -> new HiveMqClient();
            case "rabbitmq" -> new RabbitMqClient();
            case "grpc" -> new GrpcClient();
            case "netty" -> new NettyClient();
            default -> throw new IllegalArgumentException(name);
        };
    }

}
