package io.processhub.internal.autoconfigure;

import java.util.Collection;
import java.util.Set;

import io.processhub.Member;
import io.processhub.internal.autoconfigure.properties.StaticChildren;
import io.processhub.internal.type.ChildTypes;

import org.springframework.core.env.Environment;

/**
 * Builds the description of this application that is sent to other members. Unless {@code
 * spring.application.version} is set, Spring Boot reads the version from the jar's
 * manifest.
 */
final class ApplicationDescription {

    private ApplicationDescription() {
    }

    static Member.Application of(Environment environment, ChildTypes types, Collection<String> sources,
            StaticChildren children) {
        // Other members read an empty set as "the child types are unknown". A member
        // without child types therefore sends a set that contains only "", which is not a
        // valid type name.
        Set<String> known = types.names().isEmpty() ? Set.of("") : Set.copyOf(types.names());
        return new Member.Application(environment.getProperty("spring.application.name", ""),
                environment.getProperty("spring.application.version", ""), known, Set.copyOf(sources),
                children.fingerprint(), 0);
    }

}
