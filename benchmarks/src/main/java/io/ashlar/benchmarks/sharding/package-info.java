/** The suite {@code sharding}. */
@NullMarked
package io.ashlar.benchmarks.sharding;

import org.jspecify.annotations.NullMarked;
