package io.processhub.internal.member.setup;

import java.util.Map;

import io.processhub.Member;

/**
 * What this member announces about itself at each start of a hub.
 *
 * @param weight this member's share of the children, relative to the other members
 * @param labels the labels that this member advertises
 * @param application the application that this member runs
 */
public record MemberDescription(double weight, Map<String, String> labels, Member.Application application) {
}
