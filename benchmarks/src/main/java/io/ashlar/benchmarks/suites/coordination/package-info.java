/** The suite {@code coordination}: locks and a registry, compared with ZooKeeper and Consul. */
@NullMarked
package io.ashlar.benchmarks.suites.coordination;

import org.jspecify.annotations.NullMarked;
