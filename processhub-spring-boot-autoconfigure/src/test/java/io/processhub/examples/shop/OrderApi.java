package io.processhub.examples.shop;

interface OrderApi {

    enum Status {

        OPEN, PAID, CANCELED

    }

    record Details(String wallet, long downPayment, Status status) {
    }

    void place(String wallet, long downPayment);

    boolean pay();

    void expire();

}
