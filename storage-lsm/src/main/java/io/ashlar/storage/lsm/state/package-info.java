/**
 * The current state of a store.
 *
 * <p>The {@link io.ashlar.storage.lsm.state.Tree} holds the current {@link
 * io.ashlar.storage.lsm.state.ReadState}: memtables and tables, from newest to oldest. A {@link
 * io.ashlar.storage.lsm.state.Lookup} searches them. Flushes and compactions, which are in the
 * package {@code background}, replace the state with a new one.
 *
 * <p>The root package connects these parts and offers them to users. This package does not depend
 * on it.
 */
@NullMarked
package io.ashlar.storage.lsm.state;

import org.jspecify.annotations.NullMarked;
