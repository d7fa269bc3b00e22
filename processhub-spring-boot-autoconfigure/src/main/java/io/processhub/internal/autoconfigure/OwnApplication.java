package io.processhub.internal.autoconfigure;

import java.util.Collection;
import java.util.Set;

import io.processhub.Member;
import io.processhub.internal.autoconfigure.properties.StaticChildren;
import io.processhub.internal.type.ChildTypes;

import org.springframework.core.env.Environment;

/**
 * What a member tells the others of its application. The version is that of the jar,
 * which Boot reads from its manifest, unless the application says otherwise.
 */
final class OwnApplication {

    private OwnApplication() {
    }

    static Member.Application of(Environment environment, ChildTypes types, Collection<String> sources,
            StaticChildren children) {
        // one that only calls children has said so, too: no type has an empty name
        Set<String> known = types.names().isEmpty() ? Set.of("") : Set.copyOf(types.names());
        return new Member.Application(environment.getProperty("spring.application.name", ""),
                environment.getProperty("spring.application.version", ""), known, Set.copyOf(sources),
                children.fingerprint(), 0);
    }

}
