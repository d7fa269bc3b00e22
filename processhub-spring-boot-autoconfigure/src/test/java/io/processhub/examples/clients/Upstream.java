package io.processhub.examples.clients;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.TransportConnector;

/** A server that retains events for a real client. */
public interface Upstream extends AutoCloseable {

    String url() throws Exception;

    void publish(String event) throws Exception;

    @Override
    void close() throws IOException;

    /** An embedded MQTT broker. */
    final class Broker implements Upstream {

        private final BrokerService broker = new BrokerService();

        private final TransportConnector mqtt;

        private final Connection connection;

        private final Session session;

        private final MessageProducer producer;

        public Broker(String name) throws Exception {
            this.broker.setBrokerName(name);
            this.broker.setPersistent(false);
            this.broker.setUseJmx(false);
            this.broker.setUseShutdownHook(false);
            this.mqtt = this.broker.addConnector("mqtt://127.0.0.1:0");
            this.broker.start();
            this.connection = new ActiveMQConnectionFactory("vm://" + name + "?create=false").createConnection();
            this.session = this.connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            this.producer = this.session.createProducer(this.session.createTopic("events"));
        }

        @Override
        public String url() throws Exception {
            return "tcp://127.0.0.1:" + this.mqtt.getServer().getSocketAddress().getPort();
        }

        @Override
        public void publish(String event) throws Exception {
            BytesMessage message = this.session.createBytesMessage();
            message.writeBytes(event.getBytes(StandardCharsets.UTF_8));
            message.setIntProperty("ActiveMQ.MQTT.QoS", 1);
            this.producer.send(message);
        }

        @Override
        public void close() throws IOException {
            try {
                this.connection.close();
                this.broker.stop();
            }
            catch (Exception ex) {
                throw new IOException(ex);
            }
        }

    }

    /** Sends the events after the number in the path, each in one short frame. */
    final class WebSocketServer implements Upstream {

        private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

        private final List<String> events = new ArrayList<>();

        WebSocketServer() throws IOException {
            Thread.startVirtualThread(this::serve);
        }

        private void serve() {
            try (Socket socket = this.server.accept()) {
                Thread.startVirtualThread(this::serve);
                List<String> request = new BufferedReader(
                        new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                    .lines()
                    .takeWhile((line) -> !line.isEmpty())
                    .toList();
                String key = request.stream().filter((line) -> line.contains("-Key: ")).findFirst().orElseThrow();
                byte[] accept = MessageDigest.getInstance("SHA-1")
                    .digest((key.substring(key.indexOf(' ') + 1) + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11")
                        .getBytes(StandardCharsets.UTF_8));
                OutputStream out = socket.getOutputStream();
                out.write(("HTTP/1.1 101 OK\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: "
                        + Base64.getEncoder().encodeToString(accept) + "\r\n\r\n")
                    .getBytes(StandardCharsets.UTF_8));
                for (int sent = Integer.parseInt(request.getFirst().split("[ /]+", -1)[1]);; sent++) {
                    String event = await(sent);
                    out.write(("\u0081" + (char) event.length() + event).getBytes(StandardCharsets.ISO_8859_1));
                }
            }
            catch (Exception ex) {
                // The client or the test has ended.
            }
        }

        private synchronized String await(int index) throws InterruptedException {
            while (index >= this.events.size() && !this.server.isClosed()) {
                wait();
            }
            return this.events.get(index);
        }

        @Override
        public String url() {
            return "ws://127.0.0.1:" + this.server.getLocalPort();
        }

        @Override
        public synchronized void publish(String event) {
            this.events.add(event);
            notifyAll();
        }

        @Override
        public synchronized void close() throws IOException {
            this.server.close();
            notifyAll();
        }

    }

}
