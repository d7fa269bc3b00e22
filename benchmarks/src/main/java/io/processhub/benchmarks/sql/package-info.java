/** The member of the comparison with plain SQL. */
@NullMarked
package io.processhub.benchmarks.sql;

import org.jspecify.annotations.NullMarked;
