package io.ashlar.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.EncoderBase;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.recovery.RecoveryListener;
import ch.qos.logback.core.recovery.ResilientOutputStreamBase;
import ch.qos.logback.core.spi.FilterReply;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An appender whose failures are visible. Logback swallows the exceptions of encoders and of a full
 * disk, keeps writing to a deleted file, and never opens a file again that failed at the start or
 * at a rotation. Confined to the writer's thread, except for {@link #encode}.
 */
final class Destination implements RecoveryListener {
  private static final String MISSING = "missing";

  private final Appender<ILoggingEvent> appender;
  private final @Nullable Encoder<ILoggingEvent> encoder;
  private @Nullable ResilientOutputStreamBase stream;
  private Object fileKey = "";
  private boolean isFailing;
  private boolean mayEndInATornLine;
  private boolean hasConsoleFailed;
  private long failedStarts;

  Destination(Appender<ILoggingEvent> appender) {
    this.appender = appender;
    if (appender instanceof OutputStreamAppender<ILoggingEvent> writer
        && writer.getEncoder() != null) {
      encoder = writer.getEncoder();
      writer.setEncoder(new EncodeOnce(encoder));
      // Lines in a buffer would be lost at the exit without a count.
      writer.setImmediateFlush(true);
      List<Filter<ILoggingEvent>> filters = writer.getCopyOfAttachedFiltersList();
      writer.clearAllFilters();
      writer.addFilter(new FilterOnce());
      filters.forEach(writer::addFilter);
    } else {
      encoder = null;
    }
    watchNewStream();
  }

  /**
   * Returns the event to queue, or null if a filter denies it. The thread that logs calls this, so
   * that the filters and the encoder see exactly what they would see without a queue.
   */
  @Nullable ILoggingEvent encode(ILoggingEvent event) {
    if (encoder == null) {
      return event;
    }
    byte[] bytes =
        appender.getFilterChainDecision(event) == FilterReply.DENY ? null : encoder.encode(event);
    return bytes == null ? null : new EncodedEvent(event, bytes);
  }

  /** Returns whether the event was written. In doubt, it counts as lost. */
  boolean write(ILoggingEvent event) {
    try {
      if (appender instanceof FileAppender<?> file && file.getFile() != null) {
        reopenIfNeeded(file);
        watchNewStream();
        endTornLine();
      }
      boolean wasFailing = isFailing;
      appender.doAppend(event);
      boolean hasFailed = wasFailing || isFailing;
      watchNewStream();
      boolean isClosed = appender instanceof FileAppender<?> file && file.getOutputStream() == null;
      return appender.isStarted() && !isClosed && !hasFailed && !isNewConsoleFailure();
    } catch (Throwable e) { // The writer must survive any appender.
      appender.addError("cannot write a line", e);
      return false;
    }
  }

  void stop() {
    appender.stop();
  }

  private void reopenIfNeeded(FileAppender<?> file) throws IOException {
    if (!file.isStarted()) {
      failedStarts++;
      if (Long.bitCount(failedStarts) == 1 || failedStarts % 64 == 0) {
        file.start();
      }
    } else if (file.getOutputStream() == null || (isWatched(file) && hasMoved(file))) {
      file.openFile(file.getFile());
    }
  }

  @SuppressWarnings("ReferenceEquality") // Each rollover creates a new stream.
  private boolean isWatched(FileAppender<?> file) {
    return file.getOutputStream() == stream;
  }

  /** Returns whether the file was deleted or renamed since it was opened. */
  private boolean hasMoved(FileAppender<?> file) {
    return fileKey.equals(MISSING) || !fileKey.equals(keyOf(file));
  }

  /** Identifies a file as soon as it is open, because it may be gone before the next line. */
  private void watchNewStream() {
    if (appender instanceof FileAppender<?> file
        && file.getOutputStream() instanceof ResilientOutputStreamBase current
        && !isWatched(file)) {
      stream = current;
      fileKey = keyOf(file);
      isFailing = false;
      mayEndInATornLine = true;
      current.addRecoveryListener(this);
    }
  }

  /** Ends the fragment that a crash or a failed write has left, so that the next line is valid. */
  private void endTornLine() {
    if (mayEndInATornLine
        && !isFailing
        && stream != null
        && appender instanceof FileAppender<?> file) {
      mayEndInATornLine = false;
      if (endsInATornLine(file)) {
        stream.write('\n');
      }
    }
  }

  private static Object keyOf(FileAppender<?> file) {
    try {
      return String.valueOf(
          Files.readAttributes(Path.of(file.getFile()), BasicFileAttributes.class).fileKey());
    } catch (IOException missing) {
      return MISSING;
    }
  }

  private static boolean endsInATornLine(FileAppender<?> file) {
    if (!Files.isRegularFile(Path.of(file.getFile()))) {
      return false;
    }
    try (RandomAccessFile content = new RandomAccessFile(file.getFile(), "r")) {
      content.seek(Math.max(0, content.length() - 1));
      int last = content.read();
      return last >= 0 && last != '\n';
    } catch (IOException unreadable) {
      return false;
    }
  }

  /** A {@code PrintStream} reveals only its first failure. */
  private boolean isNewConsoleFailure() {
    if (hasConsoleFailed || !(appender instanceof ConsoleAppender<?> console)) {
      return false;
    }
    hasConsoleFailed =
        (console.getTarget().equals("System.err") ? System.err : System.out).checkError();
    return hasConsoleFailed;
  }

  @Override
  public void newFailure(IOException e) {
    isFailing = true;
    mayEndInATornLine = true;
  }

  @Override
  public void recoveryOccured() {
    isFailing = false;
  }

  /** Skips the appender's filters for an event that has already passed them. */
  private static final class FilterOnce extends Filter<ILoggingEvent> {
    @Override
    public FilterReply decide(ILoggingEvent event) {
      return event instanceof EncodedEvent ? FilterReply.ACCEPT : FilterReply.NEUTRAL;
    }
  }

  /** Skips the appender's encoder for an event that it has already encoded. */
  private final class EncodeOnce extends EncoderBase<ILoggingEvent> {
    private final Encoder<ILoggingEvent> original;

    EncodeOnce(Encoder<ILoggingEvent> original) {
      this.original = original;
    }

    @Override
    public byte[] encode(ILoggingEvent event) {
      if (!(event instanceof EncodedEvent encoded)) {
        return original.encode(event);
      }
      // This line may have caused a rotation, and a stream reports only the start of a failure.
      watchNewStream();
      endTornLine();
      return encoded.bytes();
    }

    @Override
    public byte[] headerBytes() {
      return original.headerBytes();
    }

    @Override
    public byte[] footerBytes() {
      return original.footerBytes();
    }
  }
}
