package io.ashlar.network.codec;

import io.ashlar.network.bytes.ByteInput;
import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.codec.Description.Kind;
import io.ashlar.network.codec.JsonTokens.Token;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A cursor in a value of the {@link JsonCodec}. A store does not know which version has written a
 * value, so whatever does not fit the description is skipped.
 */
final class JsonCursor implements ValueCursor {
  private final JsonTokens tokens;

  /** The first token of the current value, or the end of its container. */
  private Token token;

  JsonCursor(ByteInput in) {
    tokens = new JsonTokens(in);
    token = tokens.next();
  }

  @Override
  public @Nullable String searchParts(Description type, IntFunction<@Nullable String> visitor) {
    if (type.kind == Kind.ENUM && token == Token.STRING) {
      int index = type.indexOf(tokens.string());
      advance();
      return index < 0 ? null : visitor.apply(index);
    } else if (type.kind == Kind.LIST && token == Token.START_ARRAY) {
      return searchContainer(_ -> visitor.apply(0));
    } else if (type.kind == Kind.MAP && token == Token.START_OBJECT) {
      return searchEntries(visitor);
    } else if (type.kind == Kind.MAP && token == Token.START_ARRAY) {
      return searchContainer(_ -> token == Token.START_ARRAY ? searchEntries(visitor) : skip());
    } else if ((type.kind == Kind.RECORD || type.kind == Kind.UNION)
        && token == Token.START_OBJECT) {
      return searchContainer(_ -> {
        int index = type.indexOf(tokens.string());
        advance();
        return index < 0 ? skip() : visitor.apply(index);
      });
    }
    return skip();
  }

  /** Visits an object or a pair, in which keys and values alternate. */
  private @Nullable String searchEntries(IntFunction<@Nullable String> visitor) {
    return searchContainer(position -> visitor.apply(position % 2));
  }

  /** Repeats a step, which gets the number of earlier steps, until the array or object ends. */
  private @Nullable String searchContainer(IntFunction<@Nullable String> step) {
    advance();
    for (int position = 0; token != Token.END; position++) {
      String found = step.apply(position);
      if (found != null) {
        return found;
      }
    }
    advance();
    return null;
  }

  @Override
  public void skip(Description type) {
    skip();
  }

  /** Moves past the current value, and returns the result of a search that has found nothing. */
  private @Nullable String skip() {
    int depth = 0;
    do {
      depth += isStart() ? 1 : token == Token.END ? -1 : 0;
      advance();
    } while (depth > 0);
    return null;
  }

  private boolean isStart() {
    return token == Token.START_ARRAY || token == Token.START_OBJECT;
  }

  @Override
  public boolean skipIfEqual(byte[] encoded) {
    try (JsonCursor other = new JsonCursor(new ByteInput(encoded, 0, encoded.length))) {
      for (; other.token != Token.END_OF_INPUT; other.advance(), advance()) {
        boolean hasText = token == Token.STRING || token == Token.NUMBER;
        if (token != other.token || (hasText && !tokens.string().equals(other.tokens.string()))) {
          return false;
        }
      }
      return true;
    }
  }

  private void advance() {
    if (token == Token.END_OF_INPUT) {
      throw new CodecException("JSON: the text ends within a value");
    }
    token = tokens.next();
  }

  @Override
  public void close() {
    tokens.close();
  }
}
