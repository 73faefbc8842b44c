/** Encoders of JSON log lines. */
@NullMarked
package io.ashlar.benchmarks.logging;

import org.jspecify.annotations.NullMarked;
