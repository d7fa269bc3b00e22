package io.processhub.internal.state;

/**
 * The limits of stored messages.
 *
 * @param maxSize the maximum size of a message's arguments, in bytes
 * @param maxBacklog the number of due messages at which a receiver gets no more
 * @param maxAttempts the number of failures after which a message is a dead letter
 */
public record MessageSettings(long maxSize, int maxBacklog, int maxAttempts) {

    public static final MessageSettings DEFAULT = new MessageSettings(64 * 1024, 100_000, 20);

    public MessageSettings {
        if (maxSize < 1 || maxSize > 1 << 20) {
            throw new IllegalArgumentException("max-size: " + maxSize + "B (expected: 1B to 1MB)");
        }
        if (maxBacklog < 1) {
            throw new IllegalArgumentException("max-backlog: " + maxBacklog + " (expected: 1 or more)");
        }
        if (maxAttempts < 1) {
            throw new IllegalArgumentException("max-attempts: " + maxAttempts + " (expected: 1 or more)");
        }
    }

}
