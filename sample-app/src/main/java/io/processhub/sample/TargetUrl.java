package io.processhub.sample;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;
import org.springframework.web.util.UriUtils;

/** Validates the URLs of monitors. */
public final class TargetUrl {

    /** URL scheme that refers to the HTTP server of the member that runs the monitor. */
    static final String SELF = "self";

    static final int MAX_LENGTH = 2000;

    private static final int LAST_PORT = 65_535;

    private static final Pattern SCHEME = Pattern.compile("\\p{Alpha}+:");

    private TargetUrl() {
    }

    /**
     * Check that the URL can be monitored.
     * @throws IllegalArgumentException if the URL is invalid
     */
    public static void require(@Nullable String url) {
        if (url != null && url.length() > MAX_LENGTH) {
            throw new IllegalArgumentException(
                    "url: " + url.length() + " characters (expected: at most " + MAX_LENGTH + ")");
        }
        URI uri = parse(String.valueOf(url));
        if (uri.getRawUserInfo() != null || String.valueOf(uri.getRawAuthority()).contains("@")) {
            throw new IllegalArgumentException(
                    "url: contains credentials, which all users of this application could read."
                            + " Remove the user name and password.");
        }
        if (!isCallable(uri)) {
            throw new IllegalArgumentException(
                    "url: " + url + " (expected: http://host/path, https://host/path or self:/path)");
        }
    }

    private static URI parse(String url) {
        try {
            return new URI(url);
        }
        catch (URISyntaxException ex) {
            int at = ex.getIndex();
            String wrong = (at >= 0 && at < url.length()) ? Character.toString(url.codePointAt(at)) : "";
            String encoded = UriUtils.encode(wrong, StandardCharsets.UTF_8);
            if (encoded.equals(wrong) || !SCHEME.matcher(url).lookingAt()) {
                throw new IllegalArgumentException(
                        "url: " + ex.getReason() + " (expected: http://host/path, https://host/path or self:/path)",
                        ex);
            }
            throw new IllegalArgumentException(
                    "url: illegal character '" + wrong + "' after " + at + " characters. Encode it as " + encoded + ".",
                    ex);
        }
    }

    private static boolean isCallable(URI uri) {
        return switch (String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT)) {
            case "http", "https" -> uri.getHost() != null && uri.getPort() <= LAST_PORT;
            case SELF -> uri.getPath() != null && uri.getPath().startsWith("/");
            default -> false;
        };
    }

}
