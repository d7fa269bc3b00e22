package io.processhub.examples.connections;

import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.CompletionStage;

import quickfix.ApplicationAdapter;
import quickfix.ConfigError;
import quickfix.DefaultMessageFactory;
import quickfix.FieldNotFound;
import quickfix.MemoryStoreFactory;
import quickfix.Message;
import quickfix.SLF4JLogFactory;
import quickfix.Session;
import quickfix.SessionID;
import quickfix.SessionSettings;
import quickfix.SocketInitiator;
import quickfix.field.MsgType;
import quickfix.field.Text;

/**
 * A FIX session that forwards only the application's messages. Each has one text field.
 */
final class FixSession extends ApplicationAdapter implements AutoCloseable {

    static final String SUBSCRIBE = "U1";

    static final String EVENT = "U2";

    static final String ORDER = "U3";

    static final String FILL = "U4";

    static final String REPORT = "U5";

    private final SessionID id = new SessionID("FIX.4.4", "TRADER", "EXCHANGE");

    private final long after;

    private final Listener listener;

    private final SocketInitiator initiator;

    private volatile boolean closing;

    interface Listener {

        void onLogon(FixSession session);

        void onEvent(String event);

        void onFill(String order);

        CompletionStage<Void> onDisconnect(Throwable cause);

    }

    FixSession(URI url, long after, Listener listener) throws ConfigError {
        this.after = after;
        this.listener = listener;
        SessionSettings settings = settings(this.id, "initiator");
        settings.setString(this.id, "SocketConnectHost", url.getHost());
        settings.setLong(this.id, "SocketConnectPort", url.getPort());
        settings.setLong(this.id, "ReconnectInterval", 1);
        this.initiator = new SocketInitiator(this, new MemoryStoreFactory(), settings, new SLF4JLogFactory(settings),
                new DefaultMessageFactory());
        this.initiator.start();
    }

    static SessionSettings settings(SessionID id, String type) {
        SessionSettings settings = new SessionSettings();
        Map.of("ConnectionType", type, "NonStopSession", "Y", "HeartBtInt", "30", "ResetOnLogon", "Y",
                "UseDataDictionary", "N", "CheckLatency", "N", "SLF4JLogIncomingMessageCategory", "fix.messages",
                "SLF4JLogOutgoingMessageCategory", "fix.messages")
            .forEach((name, value) -> settings.setString(id, name, value));
        return settings;
    }

    static boolean send(SessionID id, String type, String text) {
        Message message = new Message();
        message.getHeader().setString(MsgType.FIELD, type);
        message.setString(Text.FIELD, text);
        Session session = Session.lookupSession(id);
        return session != null && session.send(message);
    }

    /** Return {@code false} if the session is disconnected. */
    boolean send(String type, String text) {
        return send(this.id, type, text);
    }

    @Override
    public void onLogon(SessionID session) {
        forward(() -> this.listener.onLogon(this));
        send(SUBSCRIBE, String.valueOf(this.after));
    }

    @Override
    public void fromApp(Message message, SessionID session) throws FieldNotFound {
        String text = message.getString(Text.FIELD);
        if (message.getHeader().getString(MsgType.FIELD).equals(FILL)) {
            forward(() -> this.listener.onFill(text));
        }
        else if (!this.closing) {
            forward(() -> this.listener.onEvent(text));
        }
    }

    private static void forward(Runnable callback) {
        try {
            callback.run();
        }
        catch (RuntimeException ex) {
            // The instance is ending, and the next one subscribes after the cursor.
        }
    }

    @Override
    public void onLogout(SessionID session) {
        this.listener.onDisconnect(new IOException("Logged out"));
    }

    @Override
    public void close() {
        // The response to the logout is queued behind any backlog of events.
        this.closing = true;
        this.initiator.stop();
    }

}
