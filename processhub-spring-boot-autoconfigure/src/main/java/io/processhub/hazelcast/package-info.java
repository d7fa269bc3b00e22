/**
 * Support for applications that configure their own Hazelcast instance.
 */
@NullMarked
package io.processhub.hazelcast;

import org.jspecify.annotations.NullMarked;
