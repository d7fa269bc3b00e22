/**
 * Runs entities within ranges. The coordinator starts, moves and takes over a range like
 * any other child, and knows nothing of its entities. Start with {@link HostedRange},
 * which decides, and {@link LocalRanges}, which acts. Other members learn about active
 * entities only if they request it ({@link EntityDirectory}, {@link EntityEvents}).
 */
@NullMarked
package io.processhub.internal.feature.range;

import org.jspecify.annotations.NullMarked;
