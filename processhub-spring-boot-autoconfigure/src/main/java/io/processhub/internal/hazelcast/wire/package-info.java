/**
 * <b>How everything looks as bytes.</b> A message, a row or a command is a record, and
 * its fields are declared there and nowhere else. This package writes them in their
 * order, with their size before them, so members of different versions understand each
 * other.
 *
 * <p>
 * <b>What a later version may change</b>
 * <ul>
 * <li>A record may get more fields, after those that it has. Earlier versions skip them;
 * where they are missing they are null if they may be, else 0, false or empty.</li>
 * <li>There may be more kinds of messages, commands and errors, at the end of their row
 * in {@link Kinds}, and more constants of an enum, after the others. Members that do not
 * know a message leave it out; they refuse a command, or a row, as a whole.</li>
 * <li>So new kinds and constants, and fields of rows that must not get lost, are sent
 * when all members know them: {@code MembershipView.protocol()} says so.</li>
 * <li>Nothing is ever taken away, renumbered or given another type. The bytes of each
 * released version are kept among the tests, and read by every later build:
 * {@code GoldenBytesTest} adds those of a new field, which are committed with it.</li>
 * </ul>
 *
 * <p>
 * <b>The way of a value</b>
 * <ul>
 * <li>{@link Wire}: from a value to bytes, and back</li>
 * <li>{@link ValueFormats}: finds the {@link ValueFormat} of a type; {@link RecordFormat}
 * for records, {@link Kinds} for those that have a number</li>
 * <li>{@link RecordAccess}: from a record to the values of its fields, and back</li>
 * <li>{@link WireOutput}, {@link WireInput}, {@link SharedValues}: numbers and text</li>
 * <li>{@link WireType}: the numbers of what Hazelcast carries</li>
 * <li>{@link StateCommand}: commands to states</li>
 * </ul>
 *
 * <p>
 * <b>Why no library:</b> Jackson's CBOR and Smile take two to four times as long to read
 * rows, and up to a fifth more bytes. Each start of a child reads its row about six
 * times.
 */
@NullMarked
package io.processhub.internal.hazelcast.wire;

import org.jspecify.annotations.NullMarked;
