/**
 * An embedded, ordered key-value store with serializable transactions. Start with {@link
 * io.ashlar.storage.btree.BTreeStore}. Sorted maps in memory are in {@link
 * io.ashlar.storage.btree.map}.
 */
@NullMarked
package io.ashlar.storage.btree;

import org.jspecify.annotations.NullMarked;
