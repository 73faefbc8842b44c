/**
 * An in-memory file system that models power loss, failing disks and killed processes.
 *
 * <p>To test that a program is durable, run it once on a {@link
 * io.ashlar.testkit.files.CrashFileSystem}, take a crash image at each file operation, and check
 * that the program recovers from every image. A {@link io.ashlar.testkit.files.CrashPolicy}
 * determines which unsynced changes survive. A {@link io.ashlar.testkit.files.FileFault} makes an
 * individual operation fail, transfer too few bytes, return corrupted data or stall. Start with
 * {@code PowerLossExampleTest}.
 */
@NullMarked
package io.ashlar.testkit.files;

import org.jspecify.annotations.NullMarked;
