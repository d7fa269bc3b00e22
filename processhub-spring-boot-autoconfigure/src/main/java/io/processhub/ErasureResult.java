package io.processhub;

/**
 * What one {@linkplain ProcessHubOperations#erase erasure} has removed. The counts can be
 * inexact if the application has used the entities meanwhile, or the database has failed.
 * <p>
 * The counts cover only this attempt, and also appear in the log and, with Actuator, in
 * the audit event {@code PROCESSHUB_ERASE}. A failed attempt is logged as a warning.
 *
 * @param entities the number of entities that were stored or active
 * @param messages the number of messages in any status, including the
 * {@linkplain HubMessage#onFailure compensations} within other messages
 * @param pauses the number of active and ended pauses
 */
public record ErasureResult(long entities, long messages, long pauses) {
}
