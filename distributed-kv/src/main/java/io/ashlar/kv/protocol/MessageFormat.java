package io.ashlar.kv.protocol;

import io.ashlar.kv.BucketStorage;
import io.ashlar.kv.ClockSkewException;
import io.ashlar.kv.KvException;
import io.ashlar.kv.NotEnoughReplicasException;
import io.ashlar.kv.OverloadedException;
import io.ashlar.kv.UnknownWriteOutcomeException;
import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.ByteOutput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.resilience.ResilienceException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The bytes of {@link Messages}. {@code docs/formats/kv.md} specifies them. */
public final class MessageFormat {
  public static final int STORE = 1;
  public static final int STORED = 2;
  public static final int FETCH = 3;
  public static final int FETCHED = 4;
  public static final int REJECTED = 5;
  public static final int WRITE = 6;
  public static final int WRITTEN = 7;
  public static final int COMPARE = 8;
  public static final int DIFFER = 9;
  public static final int SCAN = 10;
  public static final int PAGE = 11;
  public static final int DEFINE = 12;
  public static final int BEAT = 13;

  private static final int SAME = 1;
  private static final int SIBLINGS = 1;

  private static final int SUCCESS = 0;
  private static final int NOT_ENOUGH_REPLICAS = 1;
  private static final int UNKNOWN_OUTCOME = 2;
  private static final int OVERLOADED = 3;
  private static final int CLOCK_SKEW = 4;
  private static final int OTHER = 5;

  private MessageFormat() {}

  /** Reads all messages of a batch and passes them on. */
  public static void read(ByteInput in, int from, Messages target) {
    while (in.remaining() > 0) {
      int type = in.readByte();
      switch (type) {
        case STORE -> target.store(from, in.readVarint(), array(in), array(in));
        case STORED -> target.stored(from, in.readVarint(), in.readVarint());
        case FETCH -> target.fetch(from, in.readVarint(), array(in), in.readLong());
        case FETCHED ->
            target.fetched(from, in.readVarint(), in.readByte() == SAME, in.readArray());
        case REJECTED -> target.rejected(from, in.readVarint(), constant(in, Rejection.values()));
        case WRITE -> target.write(from, in.readVarint(), readRequest(in));
        case WRITTEN -> target.written(from, in.readVarint(), readFailure(in));
        case COMPARE -> target.compare(from, readSums(in));
        case DIFFER -> target.differ(from, readNumbers(in));
        case SCAN -> target.scan(from, (int) in.readVarint(), array(in));
        case PAGE -> target.page(from, (int) in.readVarint(), readPage(in));
        case DEFINE -> target.define(from, readSpec(in));
        case BEAT -> target.beat(from, in.readVarint(), in.readByte() != 0);
        default -> throw new CodecException("message type " + type + " is unknown");
      }
    }
  }

  /**
   * Passes the key of each STORE and FETCH to a consumer, without consuming the batch. Skips STORED
   * and FETCHED, and stops at any other message.
   */
  public static void peekKeys(ByteInput batch, Consumer<byte[]> keys) {
    ByteInput in = new ByteInput(batch.array(), batch.position(), batch.remaining());
    while (in.remaining() > 0) {
      int type = in.readByte();
      if (type < STORE || type > FETCHED) {
        return;
      }
      in.readVarint(); // the call
      if (type == STORE || type == FETCH) {
        keys.accept(array(in));
      }
      switch (type) {
        case STORE -> skipArray(in);
        case STORED -> in.readVarint();
        case FETCH -> in.skip(Long.BYTES);
        default -> {
          in.skip(1);
          skipArray(in);
        }
      }
    }
  }

  private static void skipArray(ByteInput in) {
    in.skip(Math.max(in.readLength(), 0));
  }

  private static byte[] array(ByteInput in) {
    byte[] bytes = in.readArray();
    if (bytes == null) {
      throw new CodecException("bytes are missing");
    }
    return bytes;
  }

  private static <E> E constant(ByteInput in, E[] values) {
    int number = in.readByte();
    if (number < 0 || number >= values.length) {
      throw new CodecException("constant " + number + " is unknown");
    }
    return values[number];
  }

  private static int count(ByteInput in, int leastBytes) {
    long count = in.readVarint();
    if (count < 0 || count > in.remaining() / leastBytes) {
      throw new CodecException("count=" + count + ", but " + in.remaining() + " bytes are left");
    }
    return (int) count;
  }

  public static void writeRequest(ByteOutput out, WriteRequest request) {
    out.writeArray(request.key);
    out.writeArray(request.value);
    out.writeArray(request.context);
    out.writeVarint(request.timeToLiveMillis);
    out.writeVarint(request.quorum);
  }

  private static WriteRequest readRequest(ByteInput in) {
    return new WriteRequest(
        array(in), in.readArray(), in.readArray(), in.readVarint(), (int) in.readVarint());
  }

  public static void writeFailure(ByteOutput out, @Nullable ResilienceException failure) {
    if (failure == null) {
      out.writeByte(SUCCESS);
      return;
    }
    if (failure instanceof NotEnoughReplicasException missing) {
      out.writeByte(NOT_ENOUGH_REPLICAS);
      out.writeVarint(missing.required());
      out.writeVarint(missing.available());
    } else if (failure instanceof UnknownWriteOutcomeException unknown) {
      out.writeByte(UNKNOWN_OUTCOME);
      out.writeVarint(unknown.acknowledged());
      out.writeVarint(unknown.required());
    } else if (failure instanceof OverloadedException overloaded) {
      out.writeByte(OVERLOADED);
      out.writeText(overloaded.name());
      out.writeVarint(overloaded.retryAfter().toMillis());
    } else {
      out.writeByte(failure instanceof ClockSkewException ? CLOCK_SKEW : OTHER);
    }
    out.writeText(failure.getMessage());
  }

  private static @Nullable ResilienceException readFailure(ByteInput in) {
    int kind = in.readByte();
    return switch (kind) {
      case SUCCESS -> null;
      case NOT_ENOUGH_REPLICAS ->
          new NotEnoughReplicasException((int) in.readVarint(), (int) in.readVarint(), text(in));
      case UNKNOWN_OUTCOME ->
          new UnknownWriteOutcomeException((int) in.readVarint(), (int) in.readVarint(), text(in));
      case OVERLOADED ->
          new OverloadedException(text(in), Duration.ofMillis(in.readVarint()), text(in));
      case CLOCK_SKEW -> new ClockSkewException(text(in));
      default -> new KvException(text(in));
    };
  }

  private static String text(ByteInput in) {
    String text = in.readText();
    if (text == null) {
      throw new CodecException("text is missing");
    }
    return text;
  }

  public static void writeSums(ByteOutput out, long[] sums) {
    out.writeVarint(sums.length);
    for (long sum : sums) {
      out.writeLong(sum);
    }
  }

  private static long[] readSums(ByteInput in) {
    long[] sums = new long[count(in, Long.BYTES)];
    for (int i = 0; i < sums.length; i++) {
      sums[i] = in.readLong();
    }
    return sums;
  }

  public static void writeNumbers(ByteOutput out, int[] numbers) {
    out.writeVarint(numbers.length);
    for (int number : numbers) {
      out.writeVarint(number);
    }
  }

  private static int[] readNumbers(ByteInput in) {
    int[] numbers = new int[count(in, 1)];
    for (int i = 0; i < numbers.length; i++) {
      numbers[i] = (int) in.readVarint();
    }
    return numbers;
  }

  public static void writePage(ByteOutput out, Page page) {
    out.writeVarint(page.entries.size());
    for (Page.Entry entry : page.entries) {
      out.writeArray(entry.key);
      out.writeArray(entry.cell);
    }
    out.writeArray(page.next);
  }

  private static Page readPage(ByteInput in) {
    int size = count(in, 2);
    List<Page.Entry> entries = new ArrayList<>(size);
    for (int i = 0; i < size; i++) {
      entries.add(new Page.Entry(array(in), array(in)));
    }
    return new Page(entries, array(in));
  }

  @SuppressWarnings("EnumOrdinal") // the order of the constants is part of the format
  public static void writeSpec(ByteOutput out, BucketSpec spec) {
    out.writeText(spec.name());
    out.writeByte(spec.siblings() ? SIBLINGS : 0);
    out.writeByte(spec.storage().ordinal());
    out.writeByte(spec.replicas());
    out.writeByte(spec.writeQuorum());
  }

  public static BucketSpec readSpec(ByteInput in) {
    return new BucketSpec(
        text(in),
        in.readByte() == SIBLINGS,
        constant(in, BucketStorage.values()),
        in.readByte(),
        in.readByte());
  }
}
