/** The member application for benchmarks, which is controlled by text commands. */
@NullMarked
package io.processhub.benchmarks.member;

import org.jspecify.annotations.NullMarked;
