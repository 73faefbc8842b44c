/** The B+tree of the single-threaded maps, whose inner nodes count their entries. */
@NullMarked
package io.ashlar.storage.btree.map.counted;

import org.jspecify.annotations.NullMarked;
