package io.processhub.examples.shop;

interface WalletApi {

    class Refused extends RuntimeException {

        Refused(String reason) {
            super(reason);
        }

    }

    long deposit(long cents) throws Refused;

    void refund(long cents);

    void transfer(String to, long cents) throws Refused;

}
