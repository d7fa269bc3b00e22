package io.processhub.examples.connections;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;

import org.springframework.util.function.ThrowingSupplier;

/**
 * Receives a server stream. gRPC requests the next event once the observer has returned.
 */
class GrpcClient implements FeedClient {

    static final MethodDescriptor<String, String> EVENTS = MethodDescriptor.newBuilder(new Text(), new Text())
        .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
        .setFullMethodName("feed/events")
        .build();

    @Override
    public AutoCloseable connect(URI url, long after, FeedListener listener) {
        ManagedChannel channel = Grpc
            .newChannelBuilderForAddress(url.getHost(), url.getPort(), InsecureChannelCredentials.create())
            .build();
        ClientCalls.asyncServerStreamingCall(channel.newCall(EVENTS, CallOptions.DEFAULT), String.valueOf(after),
                new StreamObserver<>() {
                    public void onNext(String event) {
                        listener.onEvent(event);
                    }

                    public void onError(Throwable cause) {
                        listener.onDisconnect(cause);
                    }

                    public void onCompleted() {
                        listener.onDisconnect(new IOException("The stream has ended"));
                    }
                });
        return () -> channel.shutdownNow().awaitTermination(1, TimeUnit.MINUTES);
    }

    private static final class Text implements MethodDescriptor.Marshaller<String> {

        @Override
        public InputStream stream(String value) {
            return new ByteArrayInputStream(value.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public String parse(InputStream stream) {
            return ThrowingSupplier.of(() -> new String(stream.readAllBytes(), StandardCharsets.UTF_8)).get();
        }

    }

}
