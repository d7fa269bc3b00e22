package io.processhub.test;

import java.time.Clock;
import java.time.Duration;

import io.processhub.AlarmListener;
import io.processhub.ChildContext;
import io.processhub.Handover;
import io.processhub.HubProcess;

/** An entity that charges a fee every day while a book is overdue. */
@HubProcess(value = "loan", idleTimeout = "${loan.idle:10m}")
class Loan implements LoanApi, Handover<Loan.State>, AlarmListener {

    record State(int fees, String note) {
    }

    private final ChildContext<?> child;

    private final Clock clock;

    private State state = new State(0, "");

    Loan(ChildContext<?> child, Clock clock) {
        this.child = child;
        this.clock = clock;
    }

    @Override
    public void borrow(Duration period) {
        this.child.setAlarm(this.clock.instant().plus(period));
    }

    @Override
    public void onAlarm() {
        charge(1);
        borrow(Duration.ofDays(1));
    }

    @Override
    public int charge(int fee) {
        this.state = new State(this.state.fees() + fee, this.state.note());
        this.child.save(this.state);
        return this.state.fees();
    }

    @Override
    public void giveBack() throws FeesDue {
        if (this.state.fees() > 0) {
            throw new FeesDue(this.state.fees());
        }
        this.child.cancelAlarm();
    }

    @Override
    public void annotateUnsaved(String note) {
        this.state = new State(this.state.fees(), note);
    }

    @Override
    public long epoch() {
        return this.child.epoch();
    }

    @Override
    public State exportState() {
        return this.state;
    }

    @Override
    public void importState(State state) {
        this.state = state;
    }

}
