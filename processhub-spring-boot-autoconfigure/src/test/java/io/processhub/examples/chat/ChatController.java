package io.processhub.examples.chat;

import java.util.Optional;

import io.processhub.HubMessage;
import io.processhub.ProcessHubTemplate;
import io.processhub.StateWatch;

import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

@RestController
record ChatController(ProcessHubTemplate hub) {

    @PostMapping("/chats/{id}")
    void ask(@PathVariable String id, @RequestParam String question) {
        hub.send(HubMessage.toEntity(ChatApi.class, id, (chat) -> chat.answer(question)).named("answer"));
    }

    @PostMapping("/chats/{id}/cancel")
    void cancel(@PathVariable String id) {
        hub.cancelMessage(ChatApi.class, id, "answer", true);
    }

    @GetMapping("/chats/{id}/events")
    SseEmitter events(@PathVariable String id) {
        SseEmitter events = new SseEmitter();
        StateWatch drafts = hub.watchProgress(ChatApi.class, id, String.class,
                (draft) -> events.send(event("draft", draft)));
        StateWatch answers = hub.entities(ChatApi.class, Answer.class)
            .watch(id, (answer) -> events.send(event("answer", answer)));
        events.onCompletion(drafts::close);
        events.onCompletion(answers::close);
        return events;
    }

    private static SseEmitter.SseEventBuilder event(String name, Optional<?> value) {
        return SseEmitter.event().name(name).data(value.isPresent() ? value.get() : "null");
    }

}
