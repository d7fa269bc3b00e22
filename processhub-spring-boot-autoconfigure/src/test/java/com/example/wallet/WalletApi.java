package com.example.wallet;

public interface WalletApi {

    long balance();

    long deposit(long cents) throws Refused;

    long transfer(String to, long cents) throws Refused;

    void refund(long cents);

    class Refused extends RuntimeException {

        public Refused(String reason) {
            super(reason);
        }

    }

}
