package io.processhub;

/**
 * What one {@linkplain ProcessHubOperations#erase erasure} has removed. The counts can be
 * inexact if the application has used the entities meanwhile, or the database has failed.
 * They do not include what an earlier, failed attempt has removed.
 *
 * @param entities the number of entities that were stored or active
 * @param messages the number of messages in any status, including the
 * {@linkplain HubMessage#onFailure compensations} within other messages
 * @param pauses the number of active and ended pauses
 */
public record ErasureResult(long entities, long messages, long pauses) {
}
