/** Servers that all forks of a suite share. */
@NullMarked
package io.ashlar.benchmarks.servers;

import org.jspecify.annotations.NullMarked;
