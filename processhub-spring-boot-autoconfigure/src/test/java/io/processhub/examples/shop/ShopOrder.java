package io.processhub.examples.shop;

import java.time.Duration;

import io.processhub.ChildContext;
import io.processhub.HubMessage;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;

import org.springframework.boot.health.contributor.Status;

@HubProcess(value = "order", idleTimeout = "5m")
record ShopOrder(State<Details> order, ChildContext<Void> child, ProcessHubTemplate hub) implements OrderApi {

    public void place(String wallet, long downPayment) {
        order.set(new Details(wallet, downPayment, Status.OPEN));
        hub.send(HubMessage.toEntity(OrderApi.class, child.entityId(), OrderApi::expire)
            .named("deadline")
            .after(Duration.ofMinutes(30)));
    }

    public boolean pay() {
        hub.cancelMessage(OrderApi.class, child.entityId(), "deadline");
        return close(Status.PAID);
    }

    public void expire() {
        Details details = order.get();
        if (close(Status.CANCELED)) {
            hub.send(WalletApi.class, details.wallet(), (wallet) -> wallet.refund(details.downPayment()));
        }
    }

    private boolean close(Status status) {
        Details details = order.get();
        if (details.status() != Status.OPEN) {
            return false;
        }
        order.set(new Details(details.wallet(), details.downPayment(), status));
        return true;
    }

}
