package io.ashlar.rpc.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.network.Transport;
import io.ashlar.network.codec.Codec;
import io.ashlar.network.codec.CompactCodec;
import io.ashlar.network.codec.JsonCodec;
import io.ashlar.network.simulation.InProcessTransport;
import io.ashlar.rpc.Resources;
import io.ashlar.rpc.RpcClient;
import io.ashlar.rpc.RpcException;
import io.ashlar.rpc.RpcName;
import io.ashlar.rpc.RpcServer;
import io.ashlar.rpc.RpcServerBuilder;
import io.ashlar.rpc.StatusCode;
import io.ashlar.testkit.Tier;
import io.ashlar.testkit.random.Seeds;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compiles random versions of one service, and lets each call each other one in both codecs. A
 * model of the version rules predicts every outcome: either the exact values, or a failure.
 */
@Tag("long")
@Tag("generated")
class RandomVersionsTest {
  /** 142 versions form 10,011 pairs. */
  private static final int VERSIONS = Tier.select(6, 20, 142);

  private static final List<String> TYPES =
      List.of(
          "int",
          "long",
          "boolean",
          "String",
          "byte[]",
          "E",
          "java.util.Date",
          "java.util.Collection<Long>",
          "java.util.List<Long>",
          "java.util.Map<E, Integer>");
  private static final List<String> DEFAULTS =
      List.of("0", "0", "false", "null", "null", "null", "null", "[]", "[]", "{}");
  private static final Set<String> SEQUENCES =
      Set.of("java.util.Collection<Long>", "java.util.List<Long>");
  private static final String FAILS = "fails";

  @RegisterExtension final Resources resources = new Resources();
  @TempDir Path folder;

  private volatile String received;

  /** A parameter or a field. Its value is derived from a number that no other slot has. */
  private record Slot(String name, String type, boolean hasDefault, long number) {
    String declaration() {
      return (hasDefault ? "@Default " : "") + type + " " + name;
    }
  }

  private record Version(
      List<Slot> parameters, List<Slot> fields, List<String> constants, boolean hasFallback) {
    static Version draw(Random random) {
      List<String> constants = new ArrayList<>(List.of("A", "B", "C"));
      Collections.shuffle(constants, random);
      return new Version(
          slots(random),
          slots(random),
          constants.subList(0, 2 + random.nextInt(2)),
          random.nextBoolean());
    }

    /** Several names usually have the same type, so that a mix-up would be no type error. */
    static List<Slot> slots(Random random) {
      List<Slot> slots = new ArrayList<>();
      for (int i = 0; i < 2 * TYPES.size(); i++) {
        String type = TYPES.get(random.nextInt(8) == 0 ? random.nextInt(TYPES.size()) : i / 2);
        slots.add(
            new Slot(
                "n" + i,
                type,
                random.nextInt(20) > 0,
                type.equals("long") && random.nextBoolean()
                    ? random.nextLong() >>> 1
                    : random.nextInt(1 << 30)));
      }
      Collections.shuffle(slots, random);
      return slots.subList(0, 1 + random.nextInt(8));
    }

    String source(int index) {
      return "@RpcName(\"s\") public interface V%d { enum E { %s%s } record R(%s) {} R call(%s); }%n"
          .formatted(
              index,
              hasFallback ? "@Default " : "",
              String.join(", ", constants),
              declare(fields),
              declare(parameters));
    }

    static String declare(List<Slot> slots) {
      return slots.stream().map(Slot::declaration).collect(Collectors.joining(", "));
    }

    Object valueOf(Slot slot, Function<String, Object> constant) {
      return switch (slot.type) {
        case "int" -> (int) slot.number;
        case "long" -> slot.number;
        case "boolean" -> slot.number % 2 == 0;
        case "String" -> "%012d".formatted(slot.number);
        case "byte[]" -> new byte[] {(byte) slot.number};
        case "E" -> constant.apply(constants.get((int) (slot.number % constants.size())));
        case "java.util.Date" -> new Date(1_000 * slot.number);
        case "java.util.Collection<Long>", "java.util.List<Long>" -> List.of(slot.number);
        default -> {
          Map<Object, Integer> map = new LinkedHashMap<>();
          constants.forEach(name -> map.put(constant.apply(name), (int) name.charAt(0)));
          yield map.size() == constants.size() ? map : FAILS;
        }
      };
    }

    /** The model: what this version reads of the slots that another one writes. */
    String expected(Version writer, Function<Version, List<Slot>> slots) {
      String text =
          Arrays.deepToString(
              slots.apply(this).stream()
                  .map(own ->
                      slots.apply(writer).stream()
                          .filter(sent -> sent.name.equals(own.name))
                          .findAny()
                          .map(sent ->
                              converts(sent, own) ? writer.valueOf(sent, this::resolve) : FAILS)
                          .orElse(own.hasDefault ? DEFAULTS.get(TYPES.indexOf(own.type)) : FAILS))
                  .toArray());
      return text.contains(FAILS) ? FAILS : text;
    }

    static boolean converts(Slot sent, Slot own) {
      return sent.type.equals(own.type)
          || SEQUENCES.containsAll(List.of(sent.type, own.type))
          || (Set.of("int", "long").containsAll(List.of(sent.type, own.type))
              && sent.number <= Integer.MAX_VALUE);
    }

    String resolve(String constant) {
      return constants.contains(constant) ? constant : hasFallback ? constants.get(0) : FAILS;
    }
  }

  @Seeds(1)
  void eachCallDeliversTheRightValuesOrFails(long seed) throws Exception {
    Random random = new Random(seed);
    List<Version> versions = Stream.generate(() -> Version.draw(random)).limit(VERSIONS).toList();
    ClassLoader loader = compile(versions);
    Transport transport = resources.closing(InProcessTransport.ofDefaults());
    Codec json = JsonCodec.ofDefaults();
    int delivered = 0;
    for (int s = 0; s < VERSIONS; s++) {
      Version served = versions.get(s);
      try (RpcServer server =
          serve(loader.loadClass("All$V" + s), served)
              .codec(json)
              .listenAddress(InetSocketAddress.createUnresolved("localhost", 1 + s))
              .transport(transport)
              .build()) {
        for (int c = 0; c < VERSIONS; c++) {
          Version calling = versions.get(c);
          String arguments = served.expected(calling, Version::parameters);
          String result =
              arguments.equals(FAILS) ? FAILS : calling.expected(served, Version::fields);
          for (Codec codec : List.of(CompactCodec.ofDefaults(), json)) {
            try (RpcClient client =
                Resources.clientOf(server).codec(codec).transport(transport).build()) {
              received = FAILS;
              assertThat(List.of(call(client, loader.loadClass("All$V" + c), calling), received))
                  .as("%s: %s calls %s", codec, calling, served)
                  .containsExactly(result, arguments);
            }
          }
          delivered += result.equals(FAILS) ? 0 : 1;
        }
      }
    }
    System.out.printf(
        "%d calls in each codec, %d of which deliver a result%n", VERSIONS * VERSIONS, delivered);
  }

  private ClassLoader compile(List<Version> versions) throws IOException {
    Path source =
        Files.writeString(
            folder.resolve("All.java"),
            IntStream.range(0, VERSIONS)
                .mapToObj(i -> versions.get(i).source(i))
                .collect(
                    Collectors.joining(
                        "",
                        "import io.ashlar.rpc.*; import io.ashlar.network.codec.*; public class All {",
                        "}")));
    String classPath =
        Stream.of(RpcName.class, Codec.class)
            .map(type ->
                Path.of(
                        URI.create(
                            type.getProtectionDomain().getCodeSource().getLocation().toString()))
                    .toString())
            .collect(Collectors.joining(File.pathSeparator));
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(
                    null,
                    null,
                    null,
                    "-parameters",
                    "-proc:none",
                    "-cp",
                    classPath,
                    source.toString()))
        .isZero();
    return resources.closing(new URLClassLoader(new URL[] {folder.toUri().toURL()}));
  }

  private <S> RpcServerBuilder serve(Class<S> service, Version version) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          received = Arrays.deepToString(arguments);
          return method
              .getReturnType()
              .getConstructors()[0]
              .newInstance(values(service, version, version.fields));
        };
    return RpcServer.builder()
        .service(
            service,
            service.cast(
                Proxy.newProxyInstance(
                    service.getClassLoader(), new Class<?>[] {service}, handler)));
  }

  private static String call(RpcClient client, Class<?> service, Version version)
      throws ReflectiveOperationException {
    try {
      Object result =
          service.getMethods()[0].invoke(
              client.service(service), values(service, version, version.parameters));
      List<Object> fields = new ArrayList<>();
      for (Slot field : version.fields) {
        fields.add(result.getClass().getMethod(field.name).invoke(result));
      }
      return Arrays.deepToString(fields.toArray());
    } catch (InvocationTargetException e) {
      assertThat(((RpcException) e.getCause()).code())
          .isIn(StatusCode.INVALID_ARGUMENT, StatusCode.INTERNAL);
      return FAILS;
    }
  }

  private static Object[] values(Class<?> service, Version version, List<Slot> slots)
      throws ClassNotFoundException {
    Object[] constants =
        service.getClassLoader().loadClass(service.getName() + "$E").getEnumConstants();
    return slots.stream()
        .map(slot -> version.valueOf(slot, name -> constants[version.constants.indexOf(name)]))
        .toArray();
  }
}
