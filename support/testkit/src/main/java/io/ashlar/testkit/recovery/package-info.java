/**
 * Reusable tests of how logs and stores recover from crashes and corruption.
 *
 * <p>A module with a log subclasses {@link io.ashlar.testkit.recovery.WriteAheadLogContract} in its
 * tests, says how its log is opened, appended to and synced, and inherits the tests. The log runs
 * on a {@link io.ashlar.testkit.files.CrashFileSystem}. {@link
 * io.ashlar.testkit.recovery.DurableStoreContract} does the same for stores of keys and values.
 * Needs {@code junit-jupiter-api}, an optional dependency, at run time.
 */
@NullMarked
package io.ashlar.testkit.recovery;

import org.jspecify.annotations.NullMarked;
