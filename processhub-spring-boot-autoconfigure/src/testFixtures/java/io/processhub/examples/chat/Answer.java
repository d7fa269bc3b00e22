package io.processhub.examples.chat;

/** The latest complete answer of a conversation. */
record Answer(String question, String text) {
}
