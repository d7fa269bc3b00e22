/**
 * Where the registry's records are kept: in the distributed {@link RegistryMap}, and
 * durably in a {@link ChildTable}.
 */
@NullMarked
package io.processhub.internal.cluster.records;

import org.jspecify.annotations.NullMarked;
