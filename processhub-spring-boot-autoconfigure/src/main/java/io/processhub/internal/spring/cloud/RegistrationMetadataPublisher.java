package io.processhub.internal.spring.cloud;

import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.processhub.internal.support.logging.EscapingLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.context.event.EventListener;

/**
 * Adds this member's address to the metadata of the application's service registrations,
 * as early as each one allows. Entries that the application has set itself are preserved.
 */
public final class RegistrationMetadataPublisher implements SmartInitializingSingleton {

    private static final Logger log = EscapingLogger.of(RegistrationMetadataPublisher.class);

    private final Supplier<String> address;

    private final ObjectProvider<Registration> registrations;

    private final ObjectProvider<ServiceRegistry<?>> registry;

    private final BooleanSupplier required;

    /** The registration that is being registered without the member's address. */
    private volatile @Nullable Registration incomplete;

    /**
     * Create a publisher.
     * @param address supplies the address on which the member listens
     * @param required reports whether members discover each other through the registry
     */
    public RegistrationMetadataPublisher(Supplier<String> address, ObjectProvider<Registration> registrations,
            ObjectProvider<ServiceRegistry<?>> registry, BooleanSupplier required) {
        this.address = address;
        this.registrations = registrations;
        this.registry = registry;
        this.required = required;
    }

    /**
     * Add the metadata as soon as all singletons exist, because some service registries
     * register the application before its web server starts.
     */
    @Override
    public void afterSingletonsInstantiated() {
        this.registrations.forEach(this::announce);
    }

    /**
     * Add the metadata just before the application is registered. Some registrations have
     * no metadata map until then.
     */
    @EventListener
    void beforeRegistration(InstancePreRegisteredEvent event) {
        this.incomplete = announce(event.getRegistration()) ? null : event.getRegistration();
    }

    /**
     * Repeat a registration that had no metadata map before it was registered, such as
     * that of ZooKeeper. One that still has no service ID has not been registered.
     */
    @EventListener(InstanceRegisteredEvent.class)
    @SuppressWarnings("unchecked")
    void afterRegistration() {
        Registration registration = this.incomplete;
        if (registration == null || registration.getServiceId() == null) {
            return;
        }
        this.incomplete = null;
        ServiceRegistry<Registration> target = (ServiceRegistry<Registration>) this.registry.getIfUnique();
        if (target != null && announce(registration)) {
            target.deregister(registration);
            target.register(registration);
        }
        else {
            reportMissingAddress(registration);
        }
    }

    /** Try to add the address, and return whether the registration contains one. */
    private boolean announce(Registration registration) {
        Map<String, String> member = MemberMetadata.of(this.address.get(), registration);
        Map<String, String> metadata;
        try {
            metadata = registration.getMetadata();
        }
        catch (RuntimeException ex) {
            log.debug("The metadata of {} is not available yet", registration.getClass().getSimpleName(), ex);
            return false;
        }
        try {
            if (metadata != null) {
                member.forEach(metadata::putIfAbsent);
            }
        }
        catch (UnsupportedOperationException ex) {
            if (registration.getServiceId() != null && MemberMetadata.addressIn(registration).isEmpty()) {
                reportMissingAddress(registration);
            }
        }
        return MemberMetadata.addressIn(registration).isPresent();
    }

    private void reportMissingAddress(Registration registration) {
        String message = "The metadata of " + registration.getClass().getSimpleName()
                + " is read-only, so other instances cannot find this member through it. Add these entries to the"
                + " registry client's metadata: " + MemberMetadata.of(this.address.get(), registration);
        if (this.required.getAsBoolean()) {
            throw new IllegalStateException(message + ". Alternatively, choose another processhub.cluster.join.mode.");
        }
        log.warn("{}", message);
    }

}
