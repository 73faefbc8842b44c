/** Distributed locks. */
@NullMarked
package io.ashlar.benchmarks.coordination;

import org.jspecify.annotations.NullMarked;
