/** Servers that all forks of a suite share. */
@NullMarked
package io.ashlar.benchmarks.harness.servers;

import org.jspecify.annotations.NullMarked;
