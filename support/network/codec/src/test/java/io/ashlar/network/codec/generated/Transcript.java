package io.ashlar.network.codec.generated;

import io.ashlar.network.bytes.CodecException;
import io.ashlar.network.codec.Codec;
import io.ashlar.network.codec.CompactCodec;
import io.ashlar.network.codec.Format;
import io.ashlar.network.codec.JsonCodec;
import io.ashlar.network.codec.generated.RandomType.Kind;
import java.lang.reflect.Type;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Prints the bytes of generated values in both codecs. {@code .ci/compatibility/check} runs it with
 * the released build and with this one, and compares the outputs. It uses only the public API.
 */
public final class Transcript {
  private static final int TYPES = 400;
  private static final int VALUES = 20;

  private static final CompactCodec COMPACT =
      CompactCodec.ofDefaults().withConverter(Path.class, String.class, Path::toString, Path::of);
  private static final List<Codec> CODECS = List.of(COMPACT, JsonCodec.of(COMPACT));

  /** What the generator does not draw: unusual NaNs, long arrays, and sorted collections. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Rarities(
      float[] floats,
      double[] doubles,
      long[] longs,
      Map<Double, Set<String>> quotedKeys,
      Map<List<String>, Collection<String>> pairs,
      Map<String, Set<String>> sorted) {}

  private Transcript() {}

  /** Takes a seed, and a folder for the compiled types. */
  public static void main(String[] arguments) throws Exception {
    Random random = new Random(Long.parseLong(arguments[0]));
    RandomTypes generator = new RandomTypes(random);
    List<RandomType> types = new ArrayList<>();
    while (types.size() < TYPES) {
      types.add(generator.type(Kind.values()[types.size() % Kind.values().length], 3));
    }
    Path folder = Files.createDirectories(Path.of(arguments[1]));
    try (URLClassLoader loader = CompiledTypes.compile(types, folder)) {
      for (int i = 0; i < TYPES; i++) {
        Type type = loader.loadClass("V" + i).getDeclaredField("root").getGenericType();
        List<Object> values = new ArrayList<>();
        while (values.size() < VALUES) {
          values.add(CompiledTypes.create(types.get(i), type, generator.value(types.get(i))));
        }
        print("V" + i, type, values);
      }
    }
    print("Rarities", Rarities.class, List.of(rarities(random, "\ud83d"), rarities(random, "b")));
  }

  private static Rarities rarities(Random random, String key) {
    Set<String> sorted = new TreeSet<>(List.of("a", "b"));
    Map<List<String>, Collection<String>> pairs = new LinkedHashMap<>();
    pairs.put(List.of("x"), sorted);
    pairs.put(List.of(), Set.of("y"));
    return new Rarities(
        new float[] {Float.intBitsToFloat(0x7FC00123), -0f, 0.1f},
        new double[] {Double.longBitsToDouble(-1), -0d, 0.1},
        random.longs(1_000).map(value -> value >> random.nextInt(64)).toArray(),
        Map.of(Double.NaN, sorted),
        pairs,
        new TreeMap<>(Map.of("a", Set.of(), key, sorted)));
  }

  private static void print(String name, Type type, List<Object> values) {
    HexFormat hex = HexFormat.of();
    for (Codec codec : CODECS) {
      Format<Object> format = codec.format(type);
      System.out.println(name + " " + codec + " " + hex.formatHex(format.description()));
      for (Object value : values) {
        try {
          System.out.println(name + " " + hex.formatHex(format.encode(value)));
        } catch (CodecException e) {
          System.out.println(name + " is rejected");
        }
      }
    }
  }
}
