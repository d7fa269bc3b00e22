package io.processhub.examples.chat;

import java.util.function.Consumer;

/** A slow service that writes its answer piece by piece. */
interface LanguageModel {

    void stream(String question, Consumer<String> pieces) throws InterruptedException;

}
