package io.processhub.examples.erasure;

import io.processhub.ErasureSelector;
import io.processhub.HubEntity;
import io.processhub.ProcessHubTemplate;

@HubEntity("offboarding")
public class OffboardingEntity implements Offboarding {

    private final ProcessHubTemplate hub;

    public OffboardingEntity(ProcessHubTemplate hub) {
        this.hub = hub;
    }

    @Override
    public void erase(String tenant) {
        this.hub.erase(ErasureSelector.ofGroup(tenant)).join();
        this.hub.erase(ErasureSelector.ofPrefix(tenant + "/")).join();
    }

}
