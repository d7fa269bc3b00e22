package io.processhub.examples.connections;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.processhub.examples.clients.Upstream;
import io.processhub.support.FixedPlacement;
import quickfix.ApplicationAdapter;
import quickfix.ConfigError;
import quickfix.DefaultMessageFactory;
import quickfix.FieldNotFound;
import quickfix.MemoryStoreFactory;
import quickfix.Message;
import quickfix.SLF4JLogFactory;
import quickfix.SessionID;
import quickfix.SessionSettings;
import quickfix.SocketAcceptor;
import quickfix.field.MsgType;
import quickfix.field.Text;

import org.springframework.util.function.ThrowingConsumer;

/** An upstream that sends each subscriber the events after its cursor. */
abstract class ReplayingServer implements Upstream {

    private final List<String> events = new ArrayList<>();

    private boolean closed;

    @Override
    public synchronized void publish(String event) {
        this.events.add(event);
        notifyAll();
    }

    @Override
    public synchronized void close() throws IOException {
        this.closed = true;
        notifyAll();
    }

    /** Send events on a new thread, until the subscriber throws. */
    final void replay(String after, ThrowingConsumer<String> subscriber) {
        Thread.startVirtualThread(() -> {
            try {
                for (int sent = Integer.parseInt(after);; sent++) {
                    subscriber.acceptWithException(awaitEvent(sent));
                }
            }
            catch (Exception ex) {
                // The client or the test has ended.
            }
        });
    }

    private synchronized String awaitEvent(int index) throws InterruptedException {
        while (index >= this.events.size() && !this.closed) {
            wait();
        }
        return this.events.get(index);
    }

    /** Reads a line with the cursor, and writes a line for each event. */
    static final class Lines extends ReplayingServer {

        private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

        Lines() throws IOException {
            Thread.startVirtualThread(this::serve);
        }

        private void serve() {
            try {
                Socket socket = this.server.accept();
                Thread.startVirtualThread(this::serve);
                String after = new BufferedReader(
                        new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                    .readLine();
                replay(after,
                        (event) -> socket.getOutputStream().write((event + "\n").getBytes(StandardCharsets.UTF_8)));
            }
            catch (IOException ex) {
                // The client or the test has ended.
            }
        }

        @Override
        public String url() {
            return "tcp://127.0.0.1:" + this.server.getLocalPort();
        }

        @Override
        public synchronized void close() throws IOException {
            super.close();
            this.server.close();
        }

    }

    static final class GrpcStream extends ReplayingServer {

        private final Server server = NettyServerBuilder
            .forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(ServerServiceDefinition.builder("feed")
                .addMethod(GrpcClient.EVENTS,
                        ServerCalls.asyncServerStreamingCall((after, stream) -> replay(after, stream::onNext)))
                .build())
            .build();

        GrpcStream() throws IOException {
            this.server.start();
        }

        @Override
        public String url() {
            return "grpc://127.0.0.1:" + this.server.getPort();
        }

        @Override
        public synchronized void close() throws IOException {
            super.close();
            this.server.shutdownNow();
        }

    }

    /** A FIX acceptor, which also fills orders and records reports. */
    static final class Exchange extends ReplayingServer {

        final Set<String> reports = ConcurrentHashMap.newKeySet();

        final AtomicLong fills = new AtomicLong();

        private final SessionID id = new SessionID("FIX.4.4", "EXCHANGE", "TRADER");

        private final int port = FixedPlacement.ports();

        private final SocketAcceptor acceptor;

        private final Object subscription = new Object();

        private long logons;

        Exchange() throws ConfigError {
            SessionSettings settings = FixSession.settings(this.id, "acceptor");
            settings.setString(this.id, "SocketAcceptAddress", "127.0.0.1");
            settings.setLong(this.id, "SocketAcceptPort", this.port);
            this.acceptor = new SocketAcceptor(new ApplicationAdapter() {
                @Override
                public void fromAdmin(Message message, SessionID session) throws FieldNotFound {
                    // No event may follow the response to a logout.
                    String type = message.getHeader().getString(MsgType.FIELD);
                    if (type.equals(MsgType.LOGON) || type.equals(MsgType.LOGOUT)) {
                        nextSubscription();
                    }
                }

                @Override
                public void fromApp(Message message, SessionID session) throws FieldNotFound {
                    receive(message.getHeader().getString(MsgType.FIELD), message.getString(Text.FIELD));
                }
            }, new MemoryStoreFactory(), settings, new SLF4JLogFactory(settings), new DefaultMessageFactory());
            this.acceptor.start();
        }

        private long nextSubscription() {
            synchronized (this.subscription) {
                return ++this.logons;
            }
        }

        private void receive(String type, String text) {
            switch (type) {
                case FixSession.SUBSCRIBE -> subscribe(text);
                case FixSession.ORDER -> {
                    this.fills.incrementAndGet();
                    FixSession.send(this.id, FixSession.FILL, text);
                }
                default -> this.reports.add(text);
            }
        }

        /** All connections share the session, so an earlier subscription must end. */
        private void subscribe(String after) {
            long current = nextSubscription();
            replay(after, (event) -> {
                synchronized (this.subscription) {
                    if (this.logons != current || !FixSession.send(this.id, FixSession.EVENT, event)) {
                        throw new IOException("Logged out");
                    }
                }
            });
        }

        @Override
        public String url() {
            return "fix://127.0.0.1:" + this.port;
        }

        @Override
        public synchronized void close() throws IOException {
            super.close();
            this.acceptor.stop(true);
        }

    }

}
