package io.ashlar.testkit.files;

import java.util.function.Predicate;

/**
 * A kind of file system operation, and the predicate that holds for operations of that kind.
 *
 * <p>Reading attributes and sizes, moving a channel's position and closing are not operations: they
 * do not change the disk. Only {@link CrashFileSystem#failLookups} can make one of them fail.
 */
public enum OperationKind implements Predicate<FileOperation> {
  /** A file or directory that exists is opened. */
  OPEN,
  /** A file is created. */
  CREATE,
  /** Bytes are read from a channel. */
  READ,
  /** Bytes are written to a channel. */
  WRITE,
  /** A file is truncated. */
  TRUNCATE,
  /** A file or directory is made durable. */
  FORCE,
  /** A lock is taken. */
  LOCK,
  /** A directory is created. */
  CREATE_DIRECTORY,
  /** The names in a directory are read. */
  LIST,
  /** A file or directory is deleted. */
  DELETE,
  /** A file or directory is renamed or moved. */
  RENAME,
  /** A hard link is created. */
  LINK;

  /** Returns whether {@code operation} is of this kind. */
  @Override
  public boolean test(FileOperation operation) {
    return operation.kind() == this;
  }
}
