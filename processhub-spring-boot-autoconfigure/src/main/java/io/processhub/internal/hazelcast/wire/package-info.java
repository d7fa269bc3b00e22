/**
 * The binary wire format; {@link Wire} is the entry point. Each message, registry record
 * and command is a Java record, whose declaration is the only definition of its fields.
 * The fields are written in order, without names or sizes, so both members must have the
 * same declarations. {@link ProtocolNumber} ensures that, and {@code WireRecordsTest}
 * fails if they change.
 *
 * <p>
 * <b>Why no library is used:</b> Jackson's CBOR and Smile take two to four times as long
 * to read registry records, and need up to 20% more bytes. Each start of a child reads
 * its record about six times.
 */
@NullMarked
package io.processhub.internal.hazelcast.wire;

import org.jspecify.annotations.NullMarked;
