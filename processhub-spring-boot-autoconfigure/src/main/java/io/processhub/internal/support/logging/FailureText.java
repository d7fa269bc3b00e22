package io.processhub.internal.support.logging;

import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.util.StringUtils;

/** Describes application exceptions, even if their {@code toString()} method fails. */
public final class FailureText {

    /**
     * The maximum number of causes to follow, because a chain of causes can be cyclic.
     */
    private static final int MAX_CAUSES = 50;

    /**
     * The maximum length of a description. The text is sent to other members, and an
     * exception message may contain a lot of data.
     */
    private static final int MAX_LENGTH = 10_000;

    /** A qualified name, or the name of a class without a package, before a message. */
    private static final Pattern CLASS_NAME = Pattern
        .compile("(\\.\\p{javaJavaIdentifierStart}|(^|: |by )\\p{Lu})\\p{javaJavaIdentifierPart}*+: ");

    private FailureText() {
    }

    /**
     * Return the truncated {@code toString()} value, or the class name if that fails. The
     * result always begins with that name, which {@link #mask} relies on.
     */
    public static String of(Throwable failure) {
        String name = failure.getClass().getName();
        try {
            String text = failure.toString();
            return StringUtils.truncate((text + ": ").startsWith(name + ": ") ? text : name + ": " + text, MAX_LENGTH);
        }
        catch (RuntimeException | Error unprintable) {
            return name;
        }
    }

    /** Replace all that follows the class of the first described exception in a text. */
    public static String mask(String text, String replacement) {
        Matcher found = CLASS_NAME.matcher(text);
        return found.find() ? text.substring(0, found.end()) + replacement : text;
    }

    /** Describe an exception and its causes, omitting causes that are already quoted. */
    public static String withCauses(Throwable failure) {
        StringBuilder text = new StringBuilder(of(failure));
        for (String said : causes(failure).skip(1).map(FailureText::of).toList()) {
            if (text.indexOf(said) < 0) {
                text.append(", caused by ").append(said);
            }
        }
        return text.toString();
    }

    /** Describe the root cause, followed by the class of the outermost exception. */
    public static String withRoot(Throwable failure) {
        Throwable root = root(failure);
        return (root == failure) ? of(failure) : of(root) + " (in " + failure.getClass().getName() + ")";
    }

    static Throwable root(Throwable failure) {
        return causes(failure).toList().getLast();
    }

    /** Return a failure and its causes, outermost first. */
    public static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(1L + MAX_CAUSES);
    }

    /** Return the outermost of a failure and its causes that has a type, if any. */
    public static <T extends Throwable> @Nullable T findCause(@Nullable Throwable failure, Class<T> type) {
        return (failure == null) ? null
                : causes(failure).filter(type::isInstance).map(type::cast).findFirst().orElse(null);
    }

}
