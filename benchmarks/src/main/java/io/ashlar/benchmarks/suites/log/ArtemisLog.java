package io.ashlar.benchmarks.suites.log;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.artemis.core.io.nio.NIOSequentialFileFactory;
import org.apache.activemq.artemis.core.journal.LoaderCallback;
import org.apache.activemq.artemis.core.journal.PreparedTransactionInfo;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.journal.impl.JournalImpl;
import org.jspecify.annotations.Nullable;

/**
 * The journal of Apache ActiveMQ Artemis on NIO files. Records that are not to be fsynced are
 * written without any fsync, also of new files.
 *
 * <p>It has two ways to write. {@link Direct} writes each record by itself. {@link Buffered}
 * collects records, so that several threads share an fsync. Neither is the better one everywhere.
 */
public abstract class ArtemisLog implements LogSubject {
  private static final int FILE_BYTES = 32 << 20;
  private static final int MIN_FILES = 2;
  private static final int SPARE_FILES = 10;
  private static final int BUFFER_BYTES = 512 << 10;
  private static final byte TYPE = 1;

  private final int bufferNanos;
  private final AtomicLong ids = new AtomicLong();
  private @Nullable JournalImpl opened; // set once, before any other call

  private ArtemisLog(int bufferNanos) {
    this.bufferNanos = bufferNanos;
  }

  /** Writes each record by itself. */
  public static final class Direct extends ArtemisLog {
    /** Creates a log that is not open yet. */
    public Direct() {
      super(0);
    }
  }

  /** Collects records until the last fsync has ended. */
  public static final class Buffered extends ArtemisLog {
    /** The shortest interval between two fsyncs. The disk is slower, so it decides. */
    private static final int MIN_NANOS = 1;

    /** Creates a log that is not open yet. */
    public Buffered() {
      super(MIN_NANOS);
    }
  }

  @Override
  public final void open(Path folder, boolean forced, Reader reader) {
    NIOSequentialFileFactory files =
        new NIOSequentialFileFactory(
            folder.toFile(), bufferNanos > 0, BUFFER_BYTES, bufferNanos, 1, false);
    files.setDatasync(forced);
    JournalImpl journal =
        new JournalImpl(FILE_BYTES, MIN_FILES, SPARE_FILES, 0, 0, files, "log", "data", 1);
    call(() -> {
      journal.start();
      journal.load(new Loader(reader));
    });
    opened = journal;
  }

  private JournalImpl journal() {
    return Objects.requireNonNull(opened, "not open");
  }

  @Override
  public final void append(byte[] record, int times) {
    JournalImpl journal = journal();
    call(() -> {
      for (int i = 1; i < times; i++) {
        journal.appendAddRecord(ids.getAndIncrement(), TYPE, record, false);
      }
      // Records are written in order, so this one waits for all others.
      journal.appendAddRecord(ids.getAndIncrement(), TYPE, record, true);
    });
  }

  @Override
  public final void force(byte[] record) {
    call(() -> journal().appendAddRecord(ids.getAndIncrement(), TYPE, record, true));
  }

  /** Does nothing: to delete a record costs as much as to append one, and this log is slower. */
  @Override
  public final void release() {}

  @Override
  public final void close() {
    call(journal()::stop);
  }

  private interface Action {
    void run() throws Exception;
  }

  private static void call(Action action) {
    try {
      action.run();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  private record Loader(Reader reader) implements LoaderCallback {
    @Override
    public void addRecord(RecordInfo record) {
      reader.read(record.data, 0, record.data.length);
    }

    @Override
    public void updateRecord(RecordInfo record) {
      throw new IllegalStateException("no record is updated");
    }

    @Override
    public void deleteRecord(long id) {
      throw new IllegalStateException("no record is deleted");
    }

    @Override
    public void addPreparedTransaction(PreparedTransactionInfo transaction) {
      throw new IllegalStateException("there are no transactions");
    }

    @Override
    public void failedTransaction(
        long id, List<RecordInfo> records, List<RecordInfo> recordsToDelete) {
      throw new IllegalStateException("there are no transactions");
    }
  }
}
