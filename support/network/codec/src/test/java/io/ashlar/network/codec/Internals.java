package io.ashlar.network.codec;

/** Gives the generated tests access to package-private code. */
public final class Internals {
  private Internals() {}

  public static JsonCodec jsonOnJackson2(CompactCodec types) {
    return new JsonCodec(types, Jackson2Sink.factory(), Jackson2Tokens::new);
  }

  public static boolean isOfTheJdk(Class<?> type) {
    return ShapeCompiler.isOfTheJdk(type);
  }
}
