/** The suite {@code kv}: replicated key-value stores with three nodes each. */
@NullMarked
package io.ashlar.benchmarks.suites.kv;

import org.jspecify.annotations.NullMarked;
