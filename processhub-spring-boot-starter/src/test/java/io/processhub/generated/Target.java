package io.processhub.generated;

import java.io.Serializable;

import io.processhub.CallOptions;
import io.processhub.HubMessage;
import io.processhub.ProcessHubTemplate;
import io.processhub.StoredEntities;
import io.processhub.generated.Children.Api;
import io.processhub.generated.Children.History;
import io.processhub.generated.Plan.Access;
import io.processhub.generated.Plan.Behavior;
import io.processhub.support.TestApplications;

/** An entity, and how its method behaves. All features of a run use it concurrently. */
record Target(String id, Access access, Behavior behavior) implements Serializable {

    Class<? extends Api> api() {
        return (this.access == Access.NO_TRANSACTION) ? Children.PlainApi.class : Children.TransactionalApi.class;
    }

    String type() {
        return (this.access == Access.NO_TRANSACTION) ? "plain" : "transactional";
    }

    String key() {
        return "@entity/" + type() + "/" + this.id;
    }

    /** Return another entity of the same kind. */
    Target sibling(String name) {
        return new Target(this.id + "-" + name, this.access, this.behavior);
    }

    Api call(ProcessHubTemplate hub) {
        return hub.entity(api(), this.id, CallOptions.defaults().withTimeout(TestApplications.LONG));
    }

    Api call(ProcessHubTemplate hub, String key) {
        return hub.entity(api(), this.id, CallOptions.idempotent(key).withTimeout(TestApplications.LONG));
    }

    void delete(ProcessHubTemplate hub) {
        hub.deleteEntity(api(), this.id, CallOptions.defaults().withTimeout(TestApplications.LONG)).join();
    }

    HubMessage message(Work work) {
        return HubMessage.toEntity(api(), this.id, (account) -> account.perform(work));
    }

    StoredEntities<History> stored(ProcessHubTemplate hub) {
        return hub.entities(api(), History.class);
    }

}
