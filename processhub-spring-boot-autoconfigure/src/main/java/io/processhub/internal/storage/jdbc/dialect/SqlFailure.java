package io.processhub.internal.storage.jdbc.dialect;

import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTimeoutException;
import java.util.stream.Stream;

import org.springframework.core.NestedExceptionUtils;

/** The kinds of database errors that are handled differently. They overlap. */
public enum SqlFailure {

    /** Another transaction has locked or changed a row. A retry may succeed. */
    CONFLICT,

    /** The database has rejected the statement. */
    REJECTED,

    /** The session is read-only. A new connection may reach a writable server. */
    READ_ONLY,

    /**
     * The connection is broken or has timed out. The statement may have been executed.
     */
    UNAVAILABLE,

    /** A row with the same key exists. */
    DUPLICATE_KEY,

    /** A row belongs to another ID, which the table's collation treats as equal. */
    KEY_COLLISION,

    /** A timeout of the hub has canceled the statement. */
    TIMEOUT,

    /** The statement has waited too long for a lock. */
    LOCK_TIMEOUT,

    /** The database's encoding lacks a character of a text. */
    UNENCODABLE,

    /** A table or column does not exist, or the user may not access it. */
    INACCESSIBLE,

    /** The user lacks a privilege. */
    FORBIDDEN,

    /** The server has no space left for a table or file. */
    DISK_FULL,

    /** The server does not accept connections yet. */
    STARTING,

    /** The server or the user has reached the limit of connections. */
    TOO_MANY_CONNECTIONS,

    /** The server accepts no connections while another member runs a script. */
    SUSPENDED,

    /**
     * The server lacks a function, because it is another product that uses the same
     * driver.
     */
    OTHER_PRODUCT;

    /** Explains a {@link #KEY_COLLISION}. */
    public static final String COLLISION = "the table's collation treats this ID and another one as equal."
            + " Run the 'alter table' statement that the hub logged at startup.";

    /**
     * Return {@link #CONFLICT}, {@link #READ_ONLY}, {@link #UNAVAILABLE} or
     * {@link #REJECTED}.
     */
    public static SqlFailure of(SQLException failure) {
        return Stream.of(CONFLICT, READ_ONLY, UNAVAILABLE)
            .filter((kind) -> kind.matches(failure))
            .findFirst()
            .orElse(REJECTED);
    }

    /**
     * All dialects are asked, because a connection can fail before its dialect is known.
     */
    public boolean matches(SQLException failure) {
        String state = String.valueOf(failure.getSQLState());
        boolean standard = switch (this) {
            case CONFLICT -> state.equals("40001") || state.equals("23505");
            case READ_ONLY -> state.equals("25006");
            case UNAVAILABLE -> failure.getSQLState() == null || state.startsWith("08")
                    || failure instanceof SQLRecoverableException
                    || failure instanceof SQLNonTransientConnectionException || failure instanceof SQLTimeoutException;
            case DUPLICATE_KEY -> state.equals("23505");
            case INACCESSIBLE -> state.startsWith("42");
            case UNENCODABLE -> state.equals("22P05");
            case TIMEOUT -> failure instanceof SQLTimeoutException;
            case STARTING -> state.startsWith("08");
            default -> false;
        };
        return standard
                || Dialects.ALL.stream().anyMatch((dialect) -> dialect.reports(this, state, failure.getErrorCode()));
    }

    /** Return whether the root cause of an exception is of this kind. */
    public boolean isCauseOf(Throwable failure) {
        return NestedExceptionUtils.getMostSpecificCause(failure) instanceof SQLException cause && matches(cause);
    }

}
