package io.ashlar.storage.lsm.tool;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.storage.lsm.spi.MergeOperator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Stands in for a merge operator that is not on the class path. Its result is a list of its inputs,
 * so that a read returns them all. The list begins with a random mark, which no stored value has.
 */
record OperandCollector(String name) implements MergeOperator {
  private static final byte[] MARK = UUID.randomUUID().toString().getBytes(UTF_8);

  /** The length that stands for the missing value beneath the operands. */
  private static final int ABSENT = -1;

  /**
   * The inputs of a merge.
   *
   * @param operands oldest first
   */
  record Inputs(Optional<byte[]> value, List<byte[]> operands) {}

  @Override
  public byte[] merge(byte[] key, byte @Nullable [] older, byte[] newer) {
    ByteBuffer left = elementsOf(older);
    ByteBuffer right = elementsOf(newer);
    return ByteBuffer.allocate(MARK.length + left.remaining() + right.remaining())
        .put(MARK)
        .put(left)
        .put(right)
        .array();
  }

  private static ByteBuffer elementsOf(byte @Nullable [] input) {
    if (input == null) {
      return ByteBuffer.allocate(Integer.BYTES).putInt(ABSENT).flip();
    }
    return StoreReader.startsWith(input, MARK)
        ? ByteBuffer.wrap(input).position(MARK.length)
        : ByteBuffer.allocate(Integer.BYTES + input.length).putInt(input.length).put(input).flip();
  }

  /** Splits what a read has returned. A plain value has no operands. */
  static Inputs split(byte[] result) {
    if (!StoreReader.startsWith(result, MARK)) {
      return new Inputs(Optional.of(result), List.of());
    }
    ByteBuffer elements = elementsOf(result);
    Optional<byte[]> value = next(elements);
    List<byte[]> operands = new ArrayList<>();
    while (elements.hasRemaining()) {
      operands.add(next(elements).orElseThrow());
    }
    return new Inputs(value, operands);
  }

  private static Optional<byte[]> next(ByteBuffer elements) {
    int length = elements.getInt();
    if (length == ABSENT) {
      return Optional.empty();
    }
    byte[] element = new byte[length];
    elements.get(element);
    return Optional.of(element);
  }
}
