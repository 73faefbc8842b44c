/**
 * A demonstration of load cases: three servers with the smallest possible HTTP service. It compares
 * none of our systems and has no goal. It shows that the harness ranks servers with a known order
 * correctly, and how much of a latency is due to the socket.
 */
@NullMarked
package io.ashlar.benchmarks.suites.echo;

import org.jspecify.annotations.NullMarked;
