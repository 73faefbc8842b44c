/** The suite {@code examples}: whole systems, started and driven as their users do. */
@NullMarked
package io.ashlar.benchmarks.suites.examples;

import org.jspecify.annotations.NullMarked;
