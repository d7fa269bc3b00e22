/** JMH microbenchmarks of single operations. */
@NullMarked
package io.processhub.benchmarks.micro;

import org.jspecify.annotations.NullMarked;
