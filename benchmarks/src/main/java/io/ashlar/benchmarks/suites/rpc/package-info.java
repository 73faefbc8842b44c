/** The suite {@code rpc}: the same small call by several systems, client and server in one JVM. */
@NullMarked
package io.ashlar.benchmarks.suites.rpc;

import org.jspecify.annotations.NullMarked;
