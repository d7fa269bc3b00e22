package io.processhub.examples.chat;

import io.processhub.ChildContext;
import io.processhub.ChildWork;
import io.processhub.HubEntity;
import io.processhub.State;

@HubEntity("chat")
record Chat(State<Answer> state, ChildContext<Void> child, LanguageModel model) implements ChatApi {

    @Override
    public void answer(String question) throws InterruptedException {
        ChildWork work = child.currentWork();
        StringBuilder text = new StringBuilder();
        model.stream(question, (piece) -> work.publishProgress(text.append(piece).toString()));
        if (!work.isCanceled()) {
            state.set(new Answer(question, text.toString()));
        }
    }

}
