package io.processhub.examples.shop;

record Balance(long cents) {

    static final Balance ZERO = new Balance(0);

}
