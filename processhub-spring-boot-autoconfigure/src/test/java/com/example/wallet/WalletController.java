package com.example.wallet;

import io.processhub.CallOptions;
import io.processhub.ProcessHubTemplate;

import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

@RestController
class WalletController {

    private final ProcessHubTemplate hub;

    WalletController(ProcessHubTemplate hub) {
        this.hub = hub;
    }

    @GetMapping("/wallets/{id}")
    long balance(@PathVariable String id) {
        return hub.entity(WalletApi.class, id).balance();
    }

    @PostMapping("/wallets/{id}/deposits")
    long deposit(@PathVariable String id, @RequestParam long cents, @RequestParam String key) {
        return hub.entity(WalletApi.class, id, CallOptions.idempotent(key)).deposit(cents);
    }

    @PostMapping("/wallets/{id}/transfers")
    long transfer(@PathVariable String id, @RequestParam String to, @RequestParam long cents,
            @RequestParam String key) {
        return hub.entity(WalletApi.class, id, CallOptions.idempotent(key)).transfer(to, cents);
    }

    @ExceptionHandler
    ProblemDetail refused(WalletApi.Refused ex) {
        return ProblemDetail.forStatusAndDetail(HttpStatus.CONFLICT, ex.getMessage());
    }

}
