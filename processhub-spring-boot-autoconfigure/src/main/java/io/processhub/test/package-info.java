/**
 * Support for testing applications. {@link ChildTestKit} runs a single child without
 * Spring or a cluster, and {@link ClusterTestKit} runs the application on several
 * members. By default, the hub of a Spring test context is isolated and joins no other
 * member. The contract classes test an application's own durable stores.
 * <p>
 * The exact rules are in {@code docs/reference/testing.md}.
 */
@NullMarked
package io.processhub.test;

import org.jspecify.annotations.NullMarked;
