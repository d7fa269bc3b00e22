package io.processhub.examples.connections;

import org.springframework.jdbc.core.JdbcTemplate;

/** Stores events, each of which consists of its number and a reading. */
record Readings(JdbcTemplate jdbc) {

    static long numberOf(String event) {
        return Long.parseLong(event.substring(0, event.indexOf(' ')));
    }

    void add(String feed, long number, String event) {
        store(feed, number, Integer.parseInt(event.substring(event.indexOf(' ') + 1)));
    }

    void reject(String feed, long number, Exception cause) {
        System.out.println("Rejected event " + number + " of " + feed + ": " + cause);
        store(feed, number, -1);
    }

    private void store(String feed, long number, int reading) {
        this.jdbc.update("insert into event (feed, number, reading) values (?, ?, ?)", feed, number, reading);
    }

}
