/** Cases that measure one child JVM: timed by JMH, timed as a whole process, or counted. */
@NullMarked
package io.ashlar.benchmarks.harness.jmh;

import org.jspecify.annotations.NullMarked;
