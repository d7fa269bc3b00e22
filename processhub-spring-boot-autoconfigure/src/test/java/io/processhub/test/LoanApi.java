package io.processhub.test;

import java.time.Duration;

interface LoanApi {

    void borrow(Duration period);

    int charge(int fee);

    void giveBack() throws FeesDue;

    void annotateUnsaved(String note);

    long epoch();

    class FeesDue extends Exception {

        final int fees;

        FeesDue(int fees) {
            this.fees = fees;
        }

    }

}
