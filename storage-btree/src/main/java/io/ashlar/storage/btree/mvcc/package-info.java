/** The store's versions, transactions, commits and checkpoints. Begin with {@code Engine}. */
@NullMarked
package io.ashlar.storage.btree.mvcc;

import org.jspecify.annotations.NullMarked;
