/**
 * Support for testing applications. {@link ChildTestKit} runs a single child without
 * Spring or a cluster, and {@link ClusterTestKit} runs the application on several
 * members. By default, the hub of a Spring test context is isolated and joins no other
 * member. The contract classes test an application's own durable stores.
 * <p>
 * An isolated hub has its own cluster name and loopback port, even if the application
 * configures Hazelcast with a {@code Config} bean or a file. It stores its entities,
 * durable children and arbiter row under a hub ID with a suffix that begins with
 * {@code @test-}.
 */
@NullMarked
package io.processhub.test;

import org.jspecify.annotations.NullMarked;
