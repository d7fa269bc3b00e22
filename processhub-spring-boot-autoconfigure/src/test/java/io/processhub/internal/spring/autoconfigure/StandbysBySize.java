package io.processhub.internal.spring.autoconfigure;

import io.processhub.RedundancyStrategy;
import io.processhub.Role;

import org.springframework.stereotype.Component;

/** Gives each child one standby with three or more members, two with seven or more. */
@Component("standbys-by-size")
class StandbysBySize implements RedundancyStrategy {

    @Override
    public int copies(int members) {
        return (members < 3) ? 1 : (members < 7) ? 2 : 3;
    }

    @Override
    public Role role(int owner) {
        return (owner == 0) ? Role.ACTIVE : Role.PASSIVE;
    }

}
