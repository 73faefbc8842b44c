/**
 * File access for the storage engines. This package provides complete reads and writes, reliable
 * reporting of fsync errors, and exclusive ownership of a directory.
 *
 * <p>All I/O uses {@link java.nio.channels.FileChannel}, which has three pitfalls that a store must
 * hide from its users. It may transfer fewer bytes than requested. It is closed for all threads
 * when one thread is interrupted while using it. And an interrupt during a {@code force} hides
 * whether the fsync failed. {@link io.ashlar.storage.log.file.UninterruptibleChannel} avoids all
 * three. {@link io.ashlar.storage.log.file.ReadableFile} and {@link
 * io.ashlar.storage.log.file.AppendableFile} build on it for tables and manifests, and the log uses
 * it for its segments.
 *
 * <p>{@link io.ashlar.storage.log.file.StoreDirectory} names the files and holds the lock that
 * excludes a second store. For why a failed {@code force} is final, see Rebello et al., "Can
 * Applications Recover from fsync Failures?", ATC 2020.
 */
@NullMarked
package io.ashlar.storage.log.file;

import org.jspecify.annotations.NullMarked;
