/**
 * Decides who may write a key while user code runs without the lock. Internal to this module.
 *
 * <p>A thread that runs a loader or a remapping function registers a {@code Claim} on the key. The
 * whole protocol is in this table:
 *
 * <table>
 * <caption>An operation meets a claim on its key</caption>
 * <tr><th>operation</th><th>a load</th><th>a refresh</th><th>a remapping function</th></tr>
 * <tr><td>miss</td><td>shares its outcome</td><td>discards it</td><td>waits</td></tr>
 * <tr><td>put, invalidation</td><td>discards it</td><td>discards it</td><td>waits</td></tr>
 * <tr><td>remapping function</td><td>waits</td><td>discards it if it writes</td><td>waits</td></tr>
 * </table>
 *
 * <p>A discarded load continues, and its callers get its result, but that is not stored. It goes to
 * the removal listener instead.
 *
 * <p>{@link io.ashlar.cache.load.LoadCoordinator} implements the first row, and {@link
 * io.ashlar.cache.load.WriteCoordinator} the other two. {@code WaitsForGraph} detects deadlocks.
 */
@NullMarked
package io.ashlar.cache.load;

import org.jspecify.annotations.NullMarked;
