package io.processhub.internal.core.status;

import java.util.List;
import java.util.Set;

import io.processhub.ChildRecord;
import io.processhub.MemberId;

/**
 * The active entities that some members have reported.
 *
 * @param records the entities, ordered by ID
 * @param unresponsive the members whose entities are missing
 */
public record EntityListing(List<ChildRecord> records, Set<MemberId> unresponsive) {

}
