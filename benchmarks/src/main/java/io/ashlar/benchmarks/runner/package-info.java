/** The program behind {@code ./bench}, which starts JMH in rounds and reports the results. */
@NullMarked
package io.ashlar.benchmarks.runner;

import org.jspecify.annotations.NullMarked;
