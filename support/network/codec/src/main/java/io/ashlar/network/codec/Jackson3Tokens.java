package io.ashlar.network.codec;

import static io.ashlar.network.codec.Jackson3Formats.failed;

import io.ashlar.network.bytes.ByteInput;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/** The tokens of Jackson 3's streaming parser. This class is loaded only if that is present. */
final class Jackson3Tokens implements JsonTokens {
  private static final JsonFactory FACTORY = Jackson3Formats.newFactory();

  private final JsonParser parser;

  /** Parses the remaining bytes of an input, without moving its position. */
  Jackson3Tokens(ByteInput in) {
    try {
      parser =
          FACTORY.createParser(
              ObjectReadContext.empty(), in.array(), in.position(), in.remaining());
    } catch (JacksonException e) {
      throw failed(e);
    }
  }

  @Override
  public Token next() {
    JsonToken token;
    try {
      token = parser.nextToken();
    } catch (JacksonException e) {
      throw failed(e);
    }
    if (token == null) {
      return Token.END_OF_INPUT;
    }
    return switch (token) {
      case START_OBJECT -> Token.START_OBJECT;
      case START_ARRAY -> Token.START_ARRAY;
      case END_OBJECT, END_ARRAY -> Token.END;
      case PROPERTY_NAME, VALUE_STRING -> Token.STRING;
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> Token.NUMBER;
      case VALUE_TRUE -> Token.TRUE;
      case VALUE_FALSE -> Token.FALSE;
      case VALUE_NULL -> Token.NULL;
      default -> throw new IllegalStateException(token + " is not a token of JSON text");
    };
  }

  @Override
  public String string() {
    try {
      return parser.getString();
    } catch (JacksonException e) {
      throw failed(e);
    }
  }

  @Override
  public Number number() {
    try {
      return parser.hasToken(JsonToken.VALUE_NUMBER_INT)
          ? parser.getNumberValue()
          : parser.getDecimalValue();
    } catch (JacksonException | NumberFormatException e) {
      throw failed(e);
    }
  }

  @Override
  public void close() {
    try {
      parser.close();
    } catch (JacksonException e) {
      throw failed(e);
    }
  }
}
