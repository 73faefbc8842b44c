package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteInput;
import java.util.Arrays;

/**
 * The tokens of one JSON document, from either version of Jackson. Each method throws a {@link
 * io.ashlar.network.bytes.CodecException} if the text is malformed or exceeds a limit, such as that
 * for nesting. Duplicate members are not detected. Not thread-safe.
 */
interface JsonTokens extends AutoCloseable {
  /** The kinds of tokens. */
  enum Token {
    START_OBJECT,
    START_ARRAY,
    /** The end of the current object or array. */
    END,
    /** A string, or the name of a member. */
    STRING,
    NUMBER,
    TRUE,
    FALSE,
    NULL,
    END_OF_INPUT
  }

  /** Moves to the next token, and returns it. */
  Token next();

  /** Returns the current {@link Token#STRING}. */
  String string();

  /**
   * Returns the exact value of the current {@link Token#NUMBER}: an {@code Integer}, a {@code Long}
   * or a {@code BigInteger}, or a {@code BigDecimal} if it has a fraction or an exponent.
   */
  Number number();

  /** Returns the parser's buffers to their pool. */
  @Override
  void close();

  /**
   * Returns the remaining bytes of an input in a slice that ends where its array ends, which may
   * take a copy. Without a table of names, Jackson 2 and 3.0 mistake the end of a slice of more
   * than 8 KiB for its length. They then read as many bytes too far as precede the text, which
   * includes a byte order mark.
   */
  static ByteInput withoutTrailingBytes(ByteInput in) {
    int end = in.position() + in.remaining();
    return end == in.array().length
        ? in
        : new ByteInput(Arrays.copyOfRange(in.array(), in.position(), end), 0, in.remaining());
  }
}
