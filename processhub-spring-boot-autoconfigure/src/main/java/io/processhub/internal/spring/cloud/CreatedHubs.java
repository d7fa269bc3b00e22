package io.processhub.internal.spring.cloud;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import io.processhub.internal.Hub;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * A live list of the hubs that Spring has created so far. A request must not create one,
 * because its thread could deadlock with the application's startup. Thread-safe.
 */
final class CreatedHubs extends AbstractList<Hub> {

    private final List<Definition> definitions = new ArrayList<>();

    private record Definition(ConfigurableListableBeanFactory factory, String name) {
    }

    CreatedHubs(BeanFactory beans) {
        BeanFactory next = beans;
        while (next instanceof ConfigurableListableBeanFactory factory) {
            for (String name : factory.getBeanNamesForType(Hub.class, false, false)) {
                this.definitions.add(new Definition(factory, name));
            }
            next = factory.getParentBeanFactory();
        }
    }

    @Override
    public Stream<Hub> stream() {
        return this.definitions.stream()
            .filter((hub) -> hub.factory().containsSingleton(hub.name()))
            .map((hub) -> hub.factory().getBean(hub.name(), Hub.class));
    }

    @Override
    public Hub get(int index) {
        return stream().toList().get(index);
    }

    @Override
    public int size() {
        return (int) stream().count();
    }

}
