package io.processhub.internal.member.hub;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.processhub.ChildCallException;
import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Role;
import io.processhub.internal.spring.test.StandaloneChildRunner;
import io.processhub.internal.support.time.Time;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

@Tag("calls")
@Tag("actuator")
@ExtendWith(OutputCaptureExtension.class)
class FailedCallTest {

    interface Reader {

        String read();

        void reject(int length);

    }

    static final class BrokenReader implements ChildProcess<Void>, Reader {

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            Thread.sleep(Long.MAX_VALUE);
        }

        @Override
        public String read() {
            throw new IllegalStateException("cannot read",
                    new UncheckedIOException(new IOException("disk full of holes")));
        }

        @Override
        public void reject(int length) {
            throw new IllegalArgumentException("x".repeat(length));
        }

    }

    @Test
    void callerReceivesCausesAndStackTraceIsLoggedOnce(CapturedOutput output) throws Exception {
        StandaloneChildRunner child = new StandaloneChildRunner(ChildSpec.of("reader-7", "reader", null),
                StandaloneChildRunner.Bean.of(new BrokenReader(), BrokenReader.class), Role.ACTIVE, null, null,
                List.of(), Time.WALL);
        child.start();
        Reader reader = child.client(Reader.class);
        for (int i = 0; i < 3; i++) {
            assertThatExceptionOfType(ChildCallException.class).isThrownBy(reader::read)
                .withMessage("child 'reader-7': the call threw java.lang.IllegalStateException: cannot read, caused by"
                        + " java.io.UncheckedIOException: java.io.IOException: disk full of holes");
        }
        child.stop();
        child.end().get(30, TimeUnit.SECONDS);
        assertThat(output.getOut()
            .lines()
            .filter((line) -> line.contains("Child reader-7 threw an exception while handling "))).hasSize(1);
        assertThat(output).containsOnlyOnce("Caused by: java.io.IOException: disk full of holes")
            .contains("BrokenReader.read(");
    }

    @Test
    @Tag("variation")
    void hugeExceptionMessageIsTruncated() throws Exception {
        StandaloneChildRunner child = new StandaloneChildRunner(ChildSpec.of("reader-8", "reader", null),
                StandaloneChildRunner.Bean.of(new BrokenReader(), BrokenReader.class), Role.ACTIVE, null, null,
                List.of(), Time.WALL);
        child.start();
        Reader reader = child.client(Reader.class);
        assertThatExceptionOfType(ChildCallException.class).isThrownBy(() -> reader.reject(1_000_000))
            .withMessageContaining("java.lang.IllegalArgumentException: xxx")
            .satisfies((ex) -> assertThat(ex).message().hasSizeLessThan(20_000));
        child.stop();
        child.end().get(30, TimeUnit.SECONDS);
    }

}
