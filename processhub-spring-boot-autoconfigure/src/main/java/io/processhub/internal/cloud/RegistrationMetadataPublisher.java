package io.processhub.internal.cloud;

import java.util.Map;
import java.util.function.Supplier;

import io.processhub.internal.logging.EscapingLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.context.ApplicationListener;

/**
 * Adds this member's address to the metadata of the application's service registrations
 * before they are registered. Entries that the application has set itself are preserved.
 *
 * @param address supplies the address on which the member listens
 */
public record RegistrationMetadataPublisher(Supplier<String> address, ObjectProvider<Registration> registrations)
        implements
            SmartInitializingSingleton,
            ApplicationListener<InstancePreRegisteredEvent> {

    private static final Logger log = EscapingLogger.of(RegistrationMetadataPublisher.class);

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
    @Override
    public void onApplicationEvent(InstancePreRegisteredEvent event) {
        announce(event.getRegistration());
    }

    private void announce(Registration registration) {
        Map<String, String> member = MemberMetadata.of(this.address.get(), registration);
        try {
            put(member, registration.getMetadata());
        }
        catch (UnsupportedOperationException ex) {
            log.warn(
                    "The metadata of {} is read-only, so other members cannot discover this member through it."
                            + " Add these entries to its configuration: {}",
                    registration.getClass().getSimpleName(), member);
        }
        catch (RuntimeException ex) {
            log.debug("The metadata of {} is not available yet", registration.getClass().getSimpleName(), ex);
        }
    }

    private static void put(Map<String, String> member, @Nullable Map<String, String> metadata) {
        if (metadata != null && !metadata.keySet().containsAll(member.keySet())) {
            member.forEach(metadata::putIfAbsent);
        }
    }

}
