/** The replicated metadata of a cluster, and its changes. Values only: no threads and no I/O. */
@NullMarked
package io.ashlar.kv.topology;

import org.jspecify.annotations.NullMarked;
