package io.processhub.internal.spring.cloud;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

import com.netflix.appinfo.ApplicationInfoManager;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;

/**
 * Adds this member's address to the Eureka client's instance info. Updating the Spring
 * Cloud registration is not enough: Eureka copies the registration's metadata when other
 * members are first looked up, and this member has no address yet at that point.
 */
public final class EurekaMetadataPublisher implements SmartInitializingSingleton {

    private final Supplier<String> address;

    private final ObjectProvider<ApplicationInfoManager> instances;

    /**
     * Create an instance.
     * @param address supplies the address on which the member listens
     */
    public EurekaMetadataPublisher(Supplier<String> address, ObjectProvider<ApplicationInfoManager> instances) {
        this.address = address;
        this.instances = instances;
    }

    /** Add the metadata before the client registers. */
    @Override
    public void afterSingletonsInstantiated() {
        this.instances.forEach(this::announce);
    }

    private void announce(ApplicationInfoManager instance) {
        Map<String, String> member = new LinkedHashMap<>(MemberMetadata.of(this.address.get()));
        member.keySet().removeAll(instance.getInfo().getMetadata().keySet());
        instance.registerAppMetadata(member);
    }

}
