package io.processhub.examples.chat;

import java.util.Optional;

import io.processhub.HubMessage;
import io.processhub.ProcessHubTemplate;
import io.processhub.StateWatch;

import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

@RestController
record ChatController(ProcessHubTemplate hub) {

    @PostMapping("/chats/{id}/ask")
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

    @GetMapping(path = "/chats/{id}/page", produces = MediaType.TEXT_HTML_VALUE)
    String page() {
        return """
                <!doctype html>
                <input id="question" aria-label="Question"> <button id="ask">Ask</button> <button id="cancel">Cancel</button>
                <p id="answer"></p> <p id="draft"></p> <p id="outcome"></p>
                <script>
                  ask.onclick = () => fetch("ask", { method: "POST", body: new URLSearchParams({ question: question.value }) });
                  cancel.onclick = () => fetch("cancel", { method: "POST" });
                  function connect() {
                    const events = new EventSource("events");
                    events.addEventListener("answer", (event) => answer.textContent = JSON.parse(event.data)?.text);
                    events.addEventListener("draft", (event) => {
                      const progress = JSON.parse(event.data);
                      draft.textContent = progress?.status === "RUNNING" ? progress.value : "";
                      outcome.textContent = progress?.status;
                    });
                    events.onerror = () => { events.close(); setTimeout(connect, 500); };
                  }
                  connect();
                </script>
                """;
    }

}
