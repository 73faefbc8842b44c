/** The suite {@code sharding}. */
@NullMarked
package io.ashlar.benchmarks.suites.sharding;

import org.jspecify.annotations.NullMarked;
