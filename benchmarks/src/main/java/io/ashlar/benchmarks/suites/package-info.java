/** One package for each suite: its cases, and the adapters of Ashlar and its peers. */
@NullMarked
package io.ashlar.benchmarks.suites;

import org.jspecify.annotations.NullMarked;
