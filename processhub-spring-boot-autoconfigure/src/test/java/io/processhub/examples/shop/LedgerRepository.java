package io.processhub.examples.shop;

interface LedgerRepository {

    void add(String wallet, long cents);

}
