/**
 * The binary wire format; {@link Wire} is the entry point. Each message, registry record
 * and command is a Java record, whose declaration is the only definition of its fields.
 * The fields are written in order after their total size, so that members of different
 * versions can read each other's data.
 *
 * <p>
 * <b>Compatibility rules</b>
 * <ul>
 * <li>A record may gain fields at its end. Earlier versions skip them. A missing field is
 * read as {@code null} if it is nullable, otherwise as 0, {@code false} or empty.</li>
 * <li>New messages, commands and errors go at the end of their list in
 * {@link TypeNumbers}, and new enum constants go last. A member ignores a message that it
 * does not know, but rejects a command or registry record that it cannot read.</li>
 * <li>Therefore, send new types and constants, and record fields that must not be lost,
 * only when all members support them. Each announces its {@code Message.PROTOCOL}.</li>
 * <li>Never remove, renumber or retype anything. The tests contain the bytes of each
 * released version, and every later build must read them. {@code GoldenBytesTest} adds
 * samples for a new field; commit them with the field.</li>
 * </ul>
 *
 * <p>
 * <b>Why no library is used:</b> Jackson's CBOR and Smile take two to four times as long
 * to read registry records, and need up to 20% more bytes. Each start of a child reads
 * its record about six times.
 */
@NullMarked
package io.processhub.internal.hazelcast.wire;

import org.jspecify.annotations.NullMarked;
