/** The copy-on-write B+tree of the store: searches, cursors, changes, and checks. */
@NullMarked
package io.ashlar.storage.btree.cow;

import org.jspecify.annotations.NullMarked;
