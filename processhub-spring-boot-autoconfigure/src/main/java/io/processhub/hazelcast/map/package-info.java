/**
 * Not API. These classes keep their names because Hazelcast configurations and members of
 * earlier versions refer to them by name.
 */
@NullMarked
package io.processhub.hazelcast.map;

import org.jspecify.annotations.NullMarked;
