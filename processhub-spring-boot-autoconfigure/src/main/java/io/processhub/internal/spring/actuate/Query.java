package io.processhub.internal.spring.actuate;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.processhub.Change;
import io.processhub.ChildKey;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.internal.support.text.Suggestion;
import org.jspecify.annotations.Nullable;

/**
 * The raw parameters of a read request. Each is {@code null} if it was not given.
 *
 * @param tag the tag to filter by
 * @param member the boot ID or address of the member to filter by, or whose weight would
 * change
 * @param state the state to filter by
 * @param limit the maximum number of entries on a page
 * @param after the child ID after which the page starts
 * @param id the ID of one child
 * @param join the address of a member that would join
 * @param leave the boot ID or address of a member that would leave
 * @param weight the weight of the member that would join or change
 * @param type the child type to filter by
 * @param search a part of the child IDs to filter by, in any case
 * @param prefix the beginning of the entity IDs to list
 * @param group the group of messages to filter by
 * @param role the role of the replicas that the other filters apply to
 */
public record Query(@Nullable String tag, @Nullable String member, @Nullable String state, @Nullable String limit,
        @Nullable String after, @Nullable String id, @Nullable String join, @Nullable String leave,
        @Nullable String weight, @Nullable String type, @Nullable String search, @Nullable String prefix,
        @Nullable String group, @Nullable String role) {

    /** The state filter that matches children that no member has claimed. */
    static final String PENDING = "PENDING";

    /** The state filter that matches paused children. */
    static final String PAUSED = "PAUSED";

    /** The state of a child whose member is silent or lost, whatever it last reported. */
    static final String UNREACHABLE = "UNREACHABLE";

    /** The state filter that matches children that keep failing, in any state. */
    static final String FAILING = "FAILING";

    static final int MAX_LIMIT = 1000;

    private static final int DEFAULT_LIMIT = 100;

    private static final Pattern ADDRESS = Pattern.compile("\\S+:\\d{1,5}");

    int pageSize() {
        if (this.limit == null) {
            return DEFAULT_LIMIT;
        }
        try {
            int rows = Integer.parseInt(this.limit);
            if (rows >= 1 && rows <= MAX_LIMIT) {
                return rows;
            }
        }
        catch (NumberFormatException ex) {
            // Reported below, like a number that is out of range.
        }
        throw invalid("limit", this.limit, "1 to " + MAX_LIMIT, "");
    }

    /** Return the ID of the one child that the request is about. */
    public ChildKey key() {
        return ChildKey.of(required("id", this.id, "the ID of a child"));
    }

    String afterOrFirst() {
        return (this.after != null) ? this.after : "";
    }

    /** Return the normalized state filter, or {@code null} if there is none. */
    @Nullable String stateFilter() {
        if (this.state == null) {
            return null;
        }
        // The manual and the dashboard call a child in the state FAILED "parked".
        String wanted = this.state.equalsIgnoreCase("parked") ? Claim.State.FAILED.name()
                : this.state.toUpperCase(Locale.ROOT);
        List<String> known = Stream.concat(states().stream(), Stream.of(FAILING)).toList();
        if (!known.contains(wanted)) {
            throw invalid("state", this.state, "one of " + known, Suggestion.didYouMean(this.state, known));
        }
        return wanted;
    }

    @Nullable Role roleFilter() {
        return switch (this.role) {
            case null -> null;
            case "active" -> Role.ACTIVE;
            case "standby" -> Role.PASSIVE;
            default -> throw invalid("role", this.role, "active or standby", "");
        };
    }

    static List<String> states() {
        return Stream
            .concat(Arrays.stream(Claim.State.values()).map(Enum::name), Stream.of(PENDING, PAUSED, UNREACHABLE))
            .toList();
    }

    /** Return the membership or weight change to plan for. */
    Change change(List<Member> members) {
        long given = Stream.of(this.join, this.leave, this.member).filter((value) -> value != null).count();
        if (given != 1 || (this.member != null && this.weight == null) || (this.leave != null && this.weight != null)) {
            throw new IllegalArgumentException(
                    "plan: " + given + " changes (expected: one of join=host:port, join=host:port&weight=2,"
                            + " leave=member, member=member&weight=2)");
        }
        if (this.join != null) {
            if (!ADDRESS.matcher(this.join).matches()) {
                throw invalid("join", this.join, "the address of a member, host:port", "");
            }
            return new Change.Join(this.join, (this.weight != null) ? number(this.weight) : 1);
        }
        return (this.leave != null) ? Change.leave(member("leave", this.leave, members)) : Change
            .weight(member("member", String.valueOf(this.member), members), number(String.valueOf(this.weight)));
    }

    static double number(String weight) {
        try {
            return Double.parseDouble(weight);
        }
        catch (NumberFormatException ex) {
            throw invalid("weight", weight, "a number greater than 0, at most 1000", "");
        }
    }

    /** Return the member with the given boot ID or address. */
    static MemberId member(String name, String given, List<Member> members) {
        return members.stream()
            .filter((member) -> isNamed(given, member.id()))
            .map(Member::id)
            .findFirst()
            .orElseThrow(() -> unknownMember(name, given, members));
    }

    /** Return whether the given value is the member's boot ID or address. */
    static boolean isNamed(String given, MemberId member) {
        return member.value().equals(given) || member.address().equals(given);
    }

    static IllegalArgumentException unknownMember(String name, String given, List<Member> members) {
        return invalid(name, given, "the address or boot ID of one of " + members.stream().map(Member::id).toList(),
                "");
    }

    /** Return the value of a parameter, or reject the request if it was not given. */
    static String required(String name, @Nullable String value, String expected) {
        if (value == null) {
            throw invalid(name, "not set", expected, "");
        }
        return value;
    }

    static IllegalArgumentException invalid(String name, String value, String expected, String suggestion) {
        return new IllegalArgumentException(name + ": " + value + " (expected: " + expected + ")" + suggestion);
    }

    static boolean flag(String name, @Nullable String given) {
        if (given != null && !given.equals("true") && !given.equals("false")) {
            throw invalid(name, given, "true or false", "");
        }
        return "true".equals(given);
    }

}
