package io.processhub.examples.erasure;

public interface Offboarding {

    void erase(String tenant);

}
