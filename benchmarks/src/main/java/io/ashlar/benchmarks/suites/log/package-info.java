/** The suite {@code log}: write-ahead logs, and the disk below them. */
@NullMarked
package io.ashlar.benchmarks.suites.log;

import org.jspecify.annotations.NullMarked;
