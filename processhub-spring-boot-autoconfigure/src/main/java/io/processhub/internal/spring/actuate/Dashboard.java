package io.processhub.internal.spring.actuate;

import java.nio.charset.StandardCharsets;
import java.security.Principal;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.Resource;
import org.springframework.util.MimeType;

/**
 * Serves the dashboard through the endpoint's operations, so that it has the same
 * exposure, access rules and security matcher on every web stack.
 * <p>
 * The dashboard's path segment takes the place of a hub ID. It contains {@code @}, which
 * a hub ID cannot, so it never hides a hub. The page is also served at {@value #ALIAS},
 * unless a hub has that ID.
 */
public final class Dashboard {

    static final String SEGMENT = "@dashboard";

    static final String SESSION = "session";

    static final String RESOURCES = "io/processhub/dashboard/";

    /** The headers of the page and its files. The page repeats the policy. */
    static final Map<String, String> HEADERS = Map.of("Content-Security-Policy",
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src data:; connect-src 'self';"
                    + " base-uri 'none'; form-action 'none'; frame-ancestors 'self'",
            "X-Content-Type-Options", "nosniff", "Cache-Control", "no-store");

    private static final String ALIAS = "dashboard";

    private static final Pattern FILE = Pattern.compile("[a-z-]+\\.(js|css)");

    private static final Map<String, String> TYPES = Map.of("js", "text/javascript", "css", "text/css");

    private final List<String> hubs;

    private final boolean writable;

    private final Headers headers;

    /**
     * Create an instance.
     * @param hubs the IDs of the application's hubs
     * @param writable whether the endpoint's access is unrestricted
     * @param headers adds headers to the current response
     */
    public Dashboard(List<String> hubs, boolean writable, Headers headers) {
        this.hubs = List.copyOf(hubs);
        this.writable = writable;
        this.headers = headers;
    }

    /**
     * What the page needs to know before it shows a hub.
     *
     * @param writable whether the endpoint's access is unrestricted
     * @param user the name of the principal, if any
     */
    public record Session(List<String> hubs, boolean writable, @Nullable String user) implements OperationResponseBody {
    }

    /**
     * Adds headers to the current response, which an endpoint operation cannot return.
     */
    public interface Headers {

        /** For web stacks on which a filter adds the headers. */
        Headers NONE = (_) -> {
        };

        void add(boolean csrfToken);

    }

    /** Return whether the first path segment is the dashboard's. */
    public static boolean owns(String segment) {
        return SEGMENT.equals(segment);
    }

    /** Return whether a path that consists of this segment is the page. */
    public boolean isPage(String segment) {
        return owns(segment) || pageSegment().equals(segment);
    }

    String pageSegment() {
        return this.hubs.contains(ALIAS) ? SEGMENT : ALIAS;
    }

    public WebEndpointResponse<Object> page() {
        return file("index.html", "text/html");
    }

    /** Return the session or one of the page's files. */
    public WebEndpointResponse<Object> read(SecurityContext context, String name) {
        if (SESSION.equals(name)) {
            this.headers.add(true);
            Principal principal = context.getPrincipal();
            return new WebEndpointResponse<>(
                    new Session(this.hubs, this.writable, (principal != null) ? principal.getName() : null));
        }
        Matcher file = FILE.matcher(name);
        return file.matches() ? file(name, TYPES.getOrDefault(file.group(1), "")) : notFound();
    }

    /**
     * Respond to a POST request that changes nothing. The page sends one to find out
     * whether the application's security rules let the user perform actions.
     */
    public WebEndpointResponse<Object> write(String name) {
        return SESSION.equals(name) ? new WebEndpointResponse<>(WebEndpointResponse.STATUS_NO_CONTENT) : notFound();
    }

    private WebEndpointResponse<Object> file(String name, String type) {
        Resource resource = new ClassPathResource(RESOURCES + name, Dashboard.class.getClassLoader());
        if (!resource.exists()) {
            return notFound();
        }
        this.headers.add(false);
        return new WebEndpointResponse<>(resource, WebEndpointResponse.STATUS_OK,
                new MimeType(MimeType.valueOf(type), StandardCharsets.UTF_8));
    }

    private static WebEndpointResponse<Object> notFound() {
        return new WebEndpointResponse<>(WebEndpointResponse.STATUS_NOT_FOUND);
    }

}
