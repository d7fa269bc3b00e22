package io.processhub.examples.clients;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.HubProcess;
import io.processhub.State;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttCallback;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.MqttMessage;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** A member whose children receive numbered events through real clients. */
@EnableAutoConfiguration
@Import({ Devices.Events.class, Devices.Device.class, Devices.Socket.class, Devices.Adder.class })
public class Devices {

    public static void main(String[] args) {
        SpringApplication.run(Devices.class, args);
    }

    record Args(URI url) {
    }

    /** Stores events. Each member fails once for those that request it. */
    record Events(JdbcTemplate jdbc) {

        private static final Set<String> failed = ConcurrentHashMap.newKeySet();

        static long number(String event) {
            return Long.parseLong(event.substring(0, event.indexOf(' ')));
        }

        void store(String event) throws IOException {
            Long heap = null;
            if (event.contains("measure")) {
                System.gc();
                heap = Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
            }
            this.jdbc.update("insert into event (number, pid, heap) values (?, ?, ?)", number(event),
                    ProcessHandle.current().pid(), heap);
            if (event.contains("fail") && failed.add(event)) {
                throw new IOException("Failing as requested");
            }
        }

    }

    @HubProcess("device")
    static class Device implements ChildProcess<Args>, MqttCallback {

        private final State<Long> cursor;

        private final Events events;

        Device(State<Long> cursor, Events events) {
            this.cursor = cursor;
            this.events = events;
        }

        public void run(ChildContext<Args> child) throws Exception {
            child.awaitActiveRole();
            try (var _ = connect(child.args(), child.self(MqttCallback.class))) {
                child.awaitStop();
            }
        }

        @Transactional
        public void messageArrived(String topic, MqttMessage message) throws IOException {
            String event = new String(message.getPayload(), StandardCharsets.UTF_8);
            // The broker repeats an event whose acknowledgment was lost.
            if (Events.number(event) > this.cursor.orElse(0L)) {
                this.events.store(event);
                this.cursor.set(Events.number(event));
            }
        }

        public void connectionLost(Throwable cause) {
            throw new IllegalStateException(cause);
        }

        public void deliveryComplete(IMqttDeliveryToken token) {
        }

        private static AutoCloseable connect(Args args, MqttCallback callback) throws MqttException {
            MqttClient client = new MqttClient(args.url().toString(), "device", new MemoryPersistence());
            MqttConnectOptions options = new MqttConnectOptions();
            options.setCleanSession(false);
            client.setCallback(callback);
            client.connect(options);
            client.subscribe("events", 1);
            System.out.println("Subscribed");
            return () -> {
                client.disconnectForcibly(0, 100, false);
                client.close(true);
            };
        }

    }

    @HubProcess("socket")
    static class Socket implements ChildProcess<Args>, WebSocket.Listener {

        private static final HttpClient http = HttpClient.newHttpClient();

        private final StringBuilder parts = new StringBuilder();

        private final State<Long> cursor;

        private final Events events;

        Socket(State<Long> cursor, Events events) {
            this.cursor = cursor;
            this.events = events;
        }

        @Override
        public void run(ChildContext<Args> child) throws Exception {
            child.awaitActiveRole();
            WebSocket socket = http.newWebSocketBuilder()
                .buildAsync(child.args().url().resolve("/" + this.cursor.orElse(0L)),
                        child.self(WebSocket.Listener.class))
                .get();
            try (AutoCloseable _ = socket::abort) {
                child.awaitStop();
            }
        }

        @Override
        public void onOpen(WebSocket socket) {
            System.out.println("Subscribed");
            socket.request(1);
        }

        @Override
        @Transactional
        public CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean last) {
            this.parts.append(part);
            // The client may invoke the next callback from within this request.
            socket.request(1);
            if (last) {
                String event = this.parts.toString();
                this.parts.setLength(0);
                this.cursor.set(Events.number(event));
                try {
                    this.events.store(event);
                }
                catch (IOException ex) {
                    throw new IllegalStateException(ex);
                }
            }
            return null;
        }

        @Override
        public CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
            throw new IllegalStateException("Closed with status " + status);
        }

        @Override
        public void onError(WebSocket socket, Throwable error) {
            throw new IllegalStateException(error);
        }

    }

    /** Has no state. Its first instance adds 1 too late, and its second stores 100. */
    @HubProcess("adder")
    static class Adder implements ChildProcess<Args>, Runnable {

        private final JdbcTemplate jdbc;

        Adder(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @Override
        public void run(ChildContext<Args> child) throws InterruptedException {
            Runnable listener = child.self(Runnable.class);
            if (this.jdbc.update("update account set started = true where not started") == 0) {
                this.jdbc.update("update account set cents = 100 where cents = 0");
            }
            else {
                Thread.startVirtualThread(() -> {
                    try {
                        listener.run();
                    }
                    finally {
                        System.out.println("The callback has ended");
                    }
                });
            }
            child.awaitStop();
        }

        @Override
        @Transactional
        public void run() {
            long cents = this.jdbc.queryForObject("select cents from account", Long.class);
            System.out.println("The callback has read");
            try {
                while (System.in.available() == 0) {
                    Thread.interrupted();
                    LockSupport.parkNanos(1_000_000);
                }
            }
            catch (IOException ex) {
                throw new IllegalStateException(ex);
            }
            this.jdbc.update("update account set cents = ?", cents + 1);
        }

    }

}
