package io.processhub.examples.shop;

import io.processhub.ProcessHubTemplate;
import io.processhub.StateWatch;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;

import org.springframework.http.MediaType;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

@RestController
record WalletController(ProcessHubTemplate hub) {

    @GetMapping("/wallets/{id}/events")
    SseEmitter events(@PathVariable String id) {
        SseEmitter events = new SseEmitter();
        StateWatch watch = hub.entities(WalletApi.class, Balance.class)
            .watch(id, (balance) -> events.send(balance.orElse(Balance.ZERO)));
        events.onCompletion(watch::close);
        return events;
    }

    @GetMapping(path = "/wallets/{id}/flux", produces = MediaType.TEXT_EVENT_STREAM_VALUE)
    Flux<Balance> flux(@PathVariable String id) {
        return Flux.create(
                (sink) -> sink.onDispose(hub.entities(WalletApi.class, Balance.class)
                    .watch(id, (balance) -> sink.next(balance.orElse(Balance.ZERO)))::close),
                FluxSink.OverflowStrategy.LATEST);
    }

    @GetMapping("/children/{id}")
    long child(@PathVariable String id) {
        return hub.client(WalletApi.class, id).deposit(1);
    }

}
