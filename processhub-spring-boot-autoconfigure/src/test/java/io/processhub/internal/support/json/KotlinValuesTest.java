package io.processhub.internal.support.json;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Json;
import io.processhub.Role;
import io.processhub.internal.execution.type.ArgsJson;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.spring.test.StandaloneChildRunner;
import io.processhub.internal.support.time.Time;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.core.ResolvableType;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests values and children that are written in Kotlin. */
@Tag("kotlin")
@Tag("state")
@Tag("calls")
class KotlinValuesTest {

    private static final ValueJson JSON = ValueJson.PLAIN;

    private static final ArgsJson ARGS = new ArgsJson(JSON);

    @Test
    void kotlinDefaultValuesAreApplied() throws Exception {
        assertThat(JSON.read("{\"to\":\"a\"}", Class.forName("io.processhub.internal.support.json.KotlinValues$Mail")))
            .hasToString("Mail(to=a, retries=3, isOpen=false, note=none)");
        assertThat(JSON.read("{}", Class.forName("io.processhub.internal.support.json.KotlinValues$Limit")))
            .hasToString("Limit(pieces=0, open=false, from=null, mails=[])");
    }

    @Test
    void kotlinChildReceivesArgumentsMessagesAndState() throws Exception {
        Object args = kotlin("DATA_CLASS");
        Object shapes = kotlin("SEVERAL_KINDS");
        Class<?> type = Class.forName("io.processhub.internal.support.json.KotlinValues$Draughtsman");
        ChildProcess<?> draughtsman = (ChildProcess<?>) type.getConstructor().newInstance();
        StandaloneChildRunner child = new StandaloneChildRunner(ChildSpec.of("a", "draughtsman", args),
                StandaloneChildRunner.Bean.of(draughtsman, type), Role.ACTIVE, shapes, null, List.of(), Time.WALL);
        child.start();
        assertThat(child.ask(shapes, Integer.class, Duration.ofSeconds(30)).get()).isEqualTo(6);
        Class<?> api = Class.forName("io.processhub.internal.support.json.KotlinValues$Drawings");
        Object client = child.client(api);
        assertThat(api.getMethod("getLatest").invoke(client)).isEqualTo(args);
        assertThat(api.getMethod("page", args.getClass(), List.class).invoke(client, args, shapes)).asString()
            .startsWith("Page(items=[Square(inscribed=Dot), Circle(radius=1), Dot, Square(")
            .endsWith("], next=3)");
        assertThat(child.move().get(30, TimeUnit.SECONDS)).isNull();
        assertThat(child.state()).asInstanceOf(InstanceOfAssertFactories.LIST)
            .hasSize(6)
            .startsWith(((List<?>) shapes).toArray());
    }

    private static Object kotlin(String name) throws Exception {
        return ValueSamples.value(Class.forName("io.processhub.internal.support.json.KotlinValues").getField(name));
    }

    @ParameterizedTest
    @CsvSource(quoteCharacter = '`', delimiter = '|', textBlock = """
            {}             | to: missing (expected: String)
            {"too": "a@b"} | too: no such property (expected: one of [to, retries, isOpen, note]; did you mean 'to'?)
            """)
    void errorsNameInvalidKotlinProperty(String json, String message) throws Exception {
        ResolvableType type = ResolvableType
            .forClass(Class.forName("io.processhub.internal.support.json.KotlinValues$Mail"));
        assertThatExceptionOfType(ChildTypes.InvalidArgsException.class)
            .isThrownBy(() -> ARGS.encode(new Json(json), type))
            .withMessage(message);
    }

}
