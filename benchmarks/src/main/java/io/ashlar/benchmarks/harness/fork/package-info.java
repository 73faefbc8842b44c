/**
 * Code that runs inside a child JVM: the JMH Runner, conformance checks, and counts that need no
 * clock.
 *
 * <p>The class path of a child has JMH, one system and its adapters, but not the harness, so this
 * package depends only on JMH and the JDK. A JMH fork inherits the class path of the JVM that
 * starts it. Therefore each measurement has its own child process between the harness and the fork.
 */
@NullMarked
package io.ashlar.benchmarks.harness.fork;

import org.jspecify.annotations.NullMarked;
