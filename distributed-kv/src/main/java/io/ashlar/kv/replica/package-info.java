/** The data of one node: its cells in memory and on disk, and the catch-up with other nodes. */
@NullMarked
package io.ashlar.kv.replica;

import org.jspecify.annotations.NullMarked;
