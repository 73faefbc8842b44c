/** Benchmarks of remote calls between two processes. */
@NullMarked
package io.ashlar.benchmarks.rpc;

import org.jspecify.annotations.NullMarked;
