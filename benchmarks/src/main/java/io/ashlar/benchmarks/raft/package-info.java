/** Benchmarks of consensus among three processes. */
@NullMarked
package io.ashlar.benchmarks.raft;

import org.jspecify.annotations.NullMarked;
