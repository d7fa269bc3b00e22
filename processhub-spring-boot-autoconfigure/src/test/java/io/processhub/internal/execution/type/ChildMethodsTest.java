package io.processhub.internal.execution.type;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.MessageReceiver;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.core.ResolvableType;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("calls")
class ChildMethodsTest {

    private final ChildMethods methods = ChildMethods.of(ResolvableType.forClass(Gauge.class));

    @Test
    void methodsAreFoundThroughInterfacesAndSuperinterfaces() throws Exception {
        for (Class<?> api : new Class<?>[] { Meter.class, Readout.class }) {
            ChildMethods.Target target = this.methods.find(ChildMethods.id(api, api.getMethod("read")));
            assertThat(target).as("%s", api).isNotNull();
        }
    }

    @Test
    void messageReceiverMayBeInheritedThroughInterface() {
        assertThat(this.methods.find(ChildMethods.RECEIVE)).isNotNull()
            .satisfies((target) -> assertThat(target.types()).containsExactly(String.class));
    }

    interface Readout {

        int read();

    }

    interface Meter extends Readout, ChildProcess<Void>, MessageReceiver<String> {

    }

    static final class Gauge implements Meter {

        @Override
        public int read() {
            return 1;
        }

        @Override
        public void run(ChildContext<Void> child) {
        }

        @Override
        public Object receive(String message) {
            return message;
        }

    }

}
