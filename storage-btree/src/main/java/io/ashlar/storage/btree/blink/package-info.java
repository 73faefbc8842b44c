/** The B-link tree of the concurrent map. */
@NullMarked
package io.ashlar.storage.btree.blink;

import org.jspecify.annotations.NullMarked;
