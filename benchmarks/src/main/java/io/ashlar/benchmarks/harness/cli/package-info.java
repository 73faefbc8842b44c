/** The command {@code ./bench}: its options, output and exit codes. */
@NullMarked
package io.ashlar.benchmarks.harness.cli;

import org.jspecify.annotations.NullMarked;
