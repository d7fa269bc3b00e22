package io.processhub.internal.execution.type;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.sql.SQLTimeoutException;
import java.text.ParseException;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.MissingResourceException;
import java.util.Objects;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

import io.processhub.HubProcess;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.test.ChildTestKit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.beans.BeanWrapperImpl;
import org.springframework.dao.DuplicateKeyException;
import org.springframework.dao.EmptyResultDataAccessException;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.ResponseEntity;
import org.springframework.mock.web.MockHttpServletResponse;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.security.authentication.BadCredentialsException;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.authorization.AuthorizationDeniedException;
import org.springframework.security.authorization.ExpressionAuthorizationDecision;
import org.springframework.test.web.servlet.request.MockMvcRequestBuilders;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.ErrorResponseException;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.server.MethodNotAllowedException;
import org.springframework.web.server.ResponseStatusException;
import org.springframework.web.server.ServerWebInputException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

/** Tests that framework, JDK and moved exceptions reach the caller as their own types. */
@Tag("calls")
class DeclaredExceptionsTest {

    private static MockHttpServletResponse respond(RuntimeException thrown) throws Exception {
        try (ChildTestKit kit = ChildTestKit.entity(Door.class, "1", (_) -> new Door(thrown)).start()) {
            return MockMvcBuilders.standaloneSetup(new Doors(kit.client(DoorApi.class)))
                .build()
                .perform(MockMvcRequestBuilders.get("/door"))
                .andReturn()
                .getResponse();
        }
    }

    @Test
    void responseStatusExceptionSetsTheHttpStatus() throws Exception {
        MockHttpServletResponse response = respond(new ResponseStatusException(HttpStatus.NOT_FOUND, "no door"));
        assertThat(response.getStatus()).isEqualTo(404);
        assertThat(response.getErrorMessage()).isEqualTo("no door");
        assertThat(respond(new ResponseStatusException(HttpStatusCode.valueOf(499))).getStatus()).isEqualTo(499);
    }

    @Test
    void errorResponseExceptionKeepsItsHeadersAndBody() throws Exception {
        ErrorResponseException thrown = new ErrorResponseException(HttpStatus.TOO_MANY_REQUESTS);
        thrown.getHeaders().add("Retry-After", "5");
        thrown.getBody().setProperty("limit", 3);
        MockHttpServletResponse response = respond(thrown);
        assertThat(response.getStatus()).isEqualTo(429);
        assertThat(response.getHeader("Retry-After")).isEqualTo("5");
        assertThat(copy(thrown, thrown.getClass().getName(), thrown.getClass())).extracting("body")
            .isEqualTo(thrown.getBody());
    }

    @Test
    void denialReachesTheHandlerForAccessDeniedException() throws Exception {
        assertThat(respond(new AccessDeniedException("no")).getStatus()).isEqualTo(403);
        // This is what @PreAuthorize throws.
        assertThat(
                respond(new AuthorizationDeniedException("no",
                        new ExpressionAuthorizationDecision(false,
                                new SpelExpressionParser().parseExpression("hasRole('ADMIN')"))))
                    .getStatus())
            .isEqualTo(403);
    }

    static Stream<Arguments> unusual() {
        BadCredentialsException credentials = new BadCredentialsException("wrong");
        credentials.setAuthenticationRequest(new TestingAuthenticationToken("user", "password"));
        return Stream.of(arguments(new SQLTimeoutException("slow", "57014", 7), "SQLState"),
                arguments(new NoSuchFileException("a", "b", "missing"), "file"),
                arguments(new InvalidPathException("a", "bad", 0), "input"),
                arguments(new URISyntaxException("a b", "space", 1), "index"),
                arguments(new ParseException("bad", 3), "errorOffset"),
                arguments(new DateTimeParseException("bad", "13:99", 3), "parsedString"),
                arguments(new MissingResourceException("none", "Texts", "title"), "key"),
                arguments(new PatternSyntaxException("open", "(", 1), "pattern"),
                arguments(new UncheckedIOException("full", new IOException()), "message"),
                arguments(new EmptyResultDataAccessException(1), "expectedSize"),
                arguments(new DuplicateKeyException("taken", new SQLTimeoutException()), "message"),
                arguments(new ServerWebInputException("bad"), "statusCode"),
                arguments(new MethodNotAllowedException(HttpMethod.GET, List.of(HttpMethod.PUT)), "statusCode"),
                arguments(HttpClientErrorException.create(HttpStatus.NOT_FOUND, "none", new HttpHeaders(),
                        new byte[] { 'x' }, StandardCharsets.UTF_8), "responseBodyAsString"),
                arguments(credentials, "message"));
    }

    @ParameterizedTest
    @MethodSource("unusual")
    void exceptionWithUnusualFieldsOrConstructorsIsCopied(Throwable thrown, String property) {
        assertThat(copy(thrown, thrown.getClass().getName(), thrown.getClass())).hasSameClassAs(thrown)
            .hasMessage(thrown.getMessage())
            .hasFieldOrPropertyWithValue(property, new BeanWrapperImpl(thrown).getPropertyValue(property));
    }

    @Test
    void subclassOfADeclaredJdkExceptionIsCopied() {
        assertThat(copy(new Jammed(), Jammed.class.getName(), IllegalStateException.class)).isInstanceOf(Jammed.class);
    }

    @Test
    void storedExceptionIsRecreatedAfterItsClassWasMoved() {
        assertThat(copy(new Jammed(), "com.former.Jammed", Jammed.class)).isInstanceOf(Jammed.class);
        assertThat(copy(new Jammed(), "io.processhub.former.Jammed", IllegalStateException.class))
            .isInstanceOf(Jammed.class);
    }

    @Test
    void undeclaredClassIsNotCreated() {
        for (String name : List.of(Jammed.class.getName(), "io.processhub.former.Jammed")) {
            assertThat(DeclaredExceptions.read(name, "[null]", List.of(IOException.class), ValueJson.PLAIN)).isNull();
        }
    }

    private static @Nullable Throwable copy(Throwable thrown, String name, Class<?> declared) {
        String written = Objects
            .requireNonNull(DeclaredExceptions.write(thrown, List.of(declared), false, ValueJson.PLAIN));
        assertThat(written).doesNotContain("password");
        return DeclaredExceptions.read(name, written, List.of(declared), ValueJson.PLAIN);
    }

    static final class Jammed extends IllegalStateException {

        private static final long serialVersionUID = 1L;

    }

    public interface DoorApi {

        String open() throws ResponseStatusException, ErrorResponseException, AccessDeniedException;

    }

    @HubProcess(value = "door", idleTimeout = "1m")
    record Door(RuntimeException thrown) implements DoorApi {

        @Override
        public String open() {
            throw this.thrown;
        }

    }

    @RestController
    record Doors(DoorApi door) {

        @GetMapping("/door")
        String open() {
            return this.door.open();
        }

        @ExceptionHandler(AccessDeniedException.class)
        ResponseEntity<Void> denied() {
            return ResponseEntity.status(HttpStatus.FORBIDDEN).build();
        }

    }

}
