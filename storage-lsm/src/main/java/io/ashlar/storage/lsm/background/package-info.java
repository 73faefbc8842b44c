/**
 * The work that a store does in the background, and the threads that do it.
 *
 * <p>{@link io.ashlar.storage.lsm.background.Maintenance} schedules {@link
 * io.ashlar.storage.lsm.background.Flushes} and {@link
 * io.ashlar.storage.lsm.background.Compactions} on the {@link
 * io.ashlar.storage.lsm.background.BackgroundThreads}. {@link
 * io.ashlar.storage.lsm.background.Reclamation} estimates the dead data and decides when to free
 * it. {@link io.ashlar.storage.lsm.background.Pressure}, {@link
 * io.ashlar.storage.lsm.background.MemTableQuota} and {@link
 * io.ashlar.storage.lsm.background.DiskReserve} tell writers when they must wait for that work.
 */
@NullMarked
package io.ashlar.storage.lsm.background;

import org.jspecify.annotations.NullMarked;
