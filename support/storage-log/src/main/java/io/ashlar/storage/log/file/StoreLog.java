package io.ashlar.storage.log.file;

import io.ashlar.storage.log.CorruptionException;
import io.ashlar.storage.log.LogOptions;
import io.ashlar.storage.log.LogPosition;
import io.ashlar.storage.log.RecordConsumer;
import io.ashlar.storage.log.RecoveryMode;
import io.ashlar.storage.log.RecoveryResult;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.WriteAheadLog;
import java.lang.reflect.Method;

/**
 * Recovers and creates a log that shares the directory of a store.
 *
 * <p>The implementations are package-private, so that they stay out of the public API. Java has no
 * access level for a single module, so this class calls them by reflection, once for each opening.
 */
public final class StoreLog {
  private static final Method CREATE =
      find("WriteAheadLog", "create", StoreDirectory.class, long.class, LogOptions.class);
  private static final Method REPLAY =
      find(
          "LogRecovery",
          "replay",
          StoreDirectory.class,
          long.class,
          long.class,
          RecoveryMode.class,
          RecordConsumer.class);

  private StoreLog() {}

  /**
   * Reads all records of a log that are still needed.
   *
   * @param directory the log's directory. If it is locked, the log is made durable and its torn
   *     tail removed before this method returns. A read-only directory is left unchanged
   * @param oldest the first segment still needed: the last argument of {@link
   *     WriteAheadLog#release}
   * @param durable the position up to which the log is known to have been durable, or 0 if unknown.
   *     The {@linkplain LogPosition#startOf start} of the oldest segment means that at least its
   *     file must exist. That file is then kept even if it has no header, so a caller that receives
   *     no record must release it before appending
   * @param mode how to handle corruption
   * @param consumer receives the records. If it throws, the recovery ends with that exception
   * @return the number of records, and a description of any data that was dropped
   * @throws CorruptionException if the log has corruption that the mode does not tolerate. By then
   *     the consumer has received the records before the corruption
   * @throws StorageException if a file cannot be read or was written by a newer version
   */
  public static RecoveryResult replay(
      StoreDirectory directory,
      long oldest,
      long durable,
      RecoveryMode mode,
      RecordConsumer consumer) {
    return (RecoveryResult) call(REPLAY, directory, oldest, durable, mode, consumer);
  }

  /**
   * Creates a log for a store that keeps track of the oldest needed segment itself, for example in
   * a manifest. If the directory already contains segments, first recover them with {@link
   * #replay}, which truncates the torn tail and makes the rest durable. The new log continues after
   * those segments and keeps them until they are released.
   *
   * @param directory a locked directory
   * @param firstNumber the number of the first segment, at least 1. If a segment with this or a
   *     higher number exists, the log uses the next free number, see {@link
   *     WriteAheadLog#segment()}
   * @param options the options for writing segments
   * @return the log, open for appending
   * @throws StorageException if the first segment cannot be written
   */
  public static WriteAheadLog create(
      StoreDirectory directory, long firstNumber, LogOptions options) {
    return (WriteAheadLog) call(CREATE, directory, firstNumber, options);
  }

  private static Method find(String owner, String name, Class<?>... parameters) {
    try {
      Method method =
          Class.forName("io.ashlar.storage.log." + owner).getDeclaredMethod(name, parameters);
      method.setAccessible(true);
      return method;
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(owner + "." + name + " is missing", e);
    }
  }

  private static Object call(Method method, Object... arguments) {
    try {
      return method.invoke(null, arguments);
    } catch (ReflectiveOperationException e) {
      if (e.getCause() instanceof RuntimeException failure) {
        throw failure;
      }
      throw e.getCause() instanceof Error error ? error : new LinkageError(method.toString(), e);
    }
  }
}
