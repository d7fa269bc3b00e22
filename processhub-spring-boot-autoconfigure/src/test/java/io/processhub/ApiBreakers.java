package io.processhub;

import java.util.List;
import java.util.function.Supplier;

import io.processhub.internal.Hub;
import io.processhub.internal.support.startup.HubStartException;

/** Public types that each expose an internal one, to see that the rule can fail. */
public interface ApiBreakers {

    interface Extends extends Supplier<Hub> {

    }

    class Takes {

        protected Takes(Hub.Registry registry) {
        }

    }

    interface ReturnsAList {

        List<? extends Hub> hubs();

    }

    interface HasAnArray {

        Hub[] hubs();

    }

    interface Throws {

        void start() throws HubStartException;

    }

}
