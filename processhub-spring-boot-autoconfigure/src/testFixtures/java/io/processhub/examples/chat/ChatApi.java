package io.processhub.examples.chat;

/** A conversation with a language model. */
public interface ChatApi {

    void answer(String question) throws InterruptedException;

}
