/** The suite {@code raft}: the same replicated counter by several systems, and a killed leader. */
@NullMarked
package io.ashlar.benchmarks.suites.raft;

import org.jspecify.annotations.NullMarked;
