/**
 * The current state of a store, and the work that changes it.
 *
 * <p>The {@link io.ashlar.storage.lsm.state.Tree} holds the current {@link
 * io.ashlar.storage.lsm.state.ReadState}: memtables and tables, from newest to oldest. A {@link
 * io.ashlar.storage.lsm.state.Lookup} searches them. {@link io.ashlar.storage.lsm.state.Flushes}
 * and {@link io.ashlar.storage.lsm.state.Compactions} replace the state by a new one, when {@link
 * io.ashlar.storage.lsm.state.Maintenance} schedules them.
 *
 * <p>The root package connects these parts and offers them to users. This package does not depend
 * on it.
 */
@NullMarked
package io.ashlar.storage.lsm.state;

import org.jspecify.annotations.NullMarked;
