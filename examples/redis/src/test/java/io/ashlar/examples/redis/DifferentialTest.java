package io.ashlar.examples.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.testkit.process.FreePorts;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import io.ashlar.testkit.redis.RedisServer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sends the same bytes to this server and to a real one, and compares the replies. Before Redis 8,
 * the wording of some errors and the format of scores differ, so less is compared there.
 */
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DifferentialTest {
  private static final int PIPELINE = 500;

  /**
   * Placeholders: key, collection, value, member, integer, rank, score, bound, time, options, many
   * pairs.
   */
  private static final List<String> TEMPLATES =
      List.of(
          """
          GET k,SET k v,SET k v o,SET k v o o,SET k v o EX t,SET k v PX t000,SETNX k v,SETEX k t v,\
          MGET k k k,MSET k v k v,APPEND k v,STRLEN k,INCR k,DECR k,INCRBY k i,DECRBY k i,\
          DEL k k,DEL c,EXISTS k c,TYPE c,EXPIRE k t,PEXPIRE k t000,EXPIREAT k 4000000000,PEXPIREAT k 1,\
          SET k v EXAT 4000000000,TTL k,PTTL k,PERSIST k,DBSIZE,KEYS h*,KEYS k,PING,ECHO v,SELECT 0,\
          HSET k m v,HSET k m i m v,HSET k h,HGET k m,HMGET k m m,HDEL k m m,HLEN k,HEXISTS k m,\
          HGETALL k,HINCRBY k m i,ZADD k s m,ZADD k z s m s m,ZADD k z z s m,ZADD k p,ZINCRBY k s m,\
          ZREM k m m,ZCARD k,ZSCORE k m,ZRANK k m,ZREVRANK k m,ZRANGE k r r,ZRANGE k r r WITHSCORES,\
          ZREVRANGE k r r WITHSCORES,ZRANGEBYSCORE k b b,ZRANGEBYSCORE k b b WITHSCORES LIMIT l r,\
          ZCOUNT k b b,NOSUCH k v\
          """
              .split(","));

  private final Launcher launcher = new Launcher(Settings.none().with("MODE", "threads"));
  private final int port = FreePorts.next();
  private RedisServer real;
  private boolean isRecent;

  @BeforeAll
  void start() throws IOException {
    real = RedisServer.startOrSkip();
    launcher.start("redis", Server.class, Settings.none().with("PORT", port));
    launcher.awaitReady();
    try (Client client = new Client(real.port())) {
      String version = client.call("INFO", "server").toString().split("redis_version:|\r", 4)[2];
      System.out.println("compared with Redis " + version);
      isRecent = Integer.parseInt(version.split("\\.")[0]) >= 8;
    }
  }

  @AfterAll
  void stop() {
    launcher.close();
    if (real != null) {
      real.close();
    }
  }

  @Seeds(1)
  @Tag("long")
  void fiftyThousandRandomCommandsGetTheSameReplies(SeededRandom random) throws IOException {
    Set<Object> encodings = new HashSet<>();
    int errors = 0;
    try (Client ours = new Client(port);
        Client theirs = new Client(real.port())) {
      assertThat(ours.call("FLUSHALL")).isEqualTo(theirs.call("FLUSHALL"));
      for (int sent = 0; sent < 50_000; sent += PIPELINE) {
        List<String[]> commands = Stream.generate(() -> command(random)).limit(PIPELINE).toList();
        for (String[] command : commands) {
          ours.send(command);
          theirs.send(command);
        }
        for (String[] command : commands) {
          Object expected = normalize(command[0], theirs.read());
          assertThat(normalize(command[0], ours.read()))
              .as(() -> String.join(" ", command))
              .isEqualTo(expected);
          errors += expected.toString().startsWith("-") ? 1 : 0;
        }
        for (String key : List.of("h0", "h1", "h2", "h3", "z0", "z1", "z2", "z3")) {
          encodings.add(ours.call("OBJECT", "ENCODING", key));
        }
      }
    }
    assertThat(errors).isBetween(1_000, 12_000);
    assertThat(encodings).contains("$listpack", "$hashtable", "$skiplist");
  }

  private String[] command(SeededRandom random) {
    String[] template = TEMPLATES.get(random.nextInt(TEMPLATES.size())).split(" ");
    List<String> words = new ArrayList<>(List.of(template[0]));
    for (int i = 1; i < template.length; i++) {
      int pairs = template[i].matches("[hp]") ? random.nextInt(1, 150) : 0;
      for (int pair = 0; pair < pairs; pair++) {
        words.add(word(template[i].equals("h") ? "m" : "q", template[0], random));
        words.add(word(template[i].equals("h") ? "i" : "m", template[0], random));
      }
      if (pairs == 0) {
        words.add(word(template[i], template[0], random));
      }
    }
    if (words.size() > 1 && random.nextInt(50) == 0) {
      words.remove(words.size() - 1);
    }
    boolean isNewer = words.containsAll(List.of("SET", "NX", "GET"));
    return isNewer && !isRecent ? command(random) : words.toArray(String[]::new);
  }

  private static String word(String placeholder, String command, SeededRandom random) {
    String type = command.startsWith("H") ? "h" : command.startsWith("Z") ? "z" : "s";
    boolean isOdd = random.nextInt(30) == 0;
    return switch (placeholder) {
      case "k" ->
          (isOdd ? any(random, "s", "h", "z") : type) + random.nextInt(type.equals("s") ? 12 : 4);
      case "c" -> any(random, "h", "z") + random.nextInt(4);
      case "v" ->
          any(random, "", "7", "-3", "007", "a b\r\n\0ÿ", "x".repeat(70), "9223372036854775807");
      case "m" ->
          random.nextInt(3_000) == 0 ? "m".repeat(70) : any(random, "m", "é") + random.nextInt(150);
      case "i" ->
          isOdd
              ? any(random, "x", "+1", "1.0", "9223372036854775807")
              : "" + random.nextInt(-9, 99);
      case "r" -> isOdd ? "x" : "" + random.nextInt(-200, 200) / (1 + random.nextInt(40));
      case "l" -> "" + random.nextInt(20);
      case "q" -> "" + random.nextInt(1, 80) / 4.0;
      case "s" ->
          isOdd ? any(random, "inf", "-inf", "nan", "1e2", "1d") : word("q", command, random);
      case "b" -> any(random, "", "(") + word("s", command, random);
      case "t" -> isOdd ? any(random, "x", "0") : any(random, "100000", "200000", "-1");
      case "t000" -> any(random, "100000000", "200000000", "-1");
      case "o" -> any(random, "NX", "XX", "GET", "keepttl", "EX", "NOSUCH");
      case "z" -> any(random, "NX", "XX", "GT", "lt", "CH");
      default -> placeholder;
    };
  }

  private static String any(SeededRandom random, String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  /** Removes what Redis leaves open: the order of fields and keys, and the time between calls. */
  private Object normalize(String command, Object reply) {
    String text = reply.toString();
    if (text.startsWith("-")) {
      return isRecent ? text : text.split(" ")[0];
    } else if (command.endsWith("TTL") && !text.startsWith(":-")) {
      long seconds = Long.parseLong(text.substring(1)) / (command.equals("TTL") ? 1 : 1_000);
      return seconds > 300_000 ? "in 2096" : Math.round(seconds / 1_000.0);
    } else if (command.equals("KEYS")) {
      return new HashSet<>((List<?>) reply);
    } else if (command.equals("HGETALL") && reply instanceof List<?> list) {
      return IntStream.range(0, list.size() / 2)
          .boxed()
          .collect(Collectors.toMap(i -> list.get(2 * i), i -> list.get(2 * i + 1)));
    }
    return reply;
  }

  static Stream<String> rawRequests() {
    return Stream.of(
        "*x\r\n",
        "*01\r\n",
        "*99999999999\r\n",
        "*1\r\n+PING\r\n",
        "*1\r\n$-1\r\n",
        "*1\r\n$\r\n",
        "*1\r\n$999999999999\r\n",
        "*0\r\n*-1\r\n\r\nPING\n",
        "ECHO \"a b\\x41\\n\\\"$\"\r\n",
        "  ECHO   'a \"b'  \r\n",
        "ECHO \"open\r\n",
        "ECHO \"a\"b\r\n",
        "x".repeat(65_537),
        "*" + "1".repeat(65_537),
        "nosuch\r\n",
        "PING a b\r\n",
        "SELECT 99\r\n",
        "FLUSHALL now\r\n");
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("rawRequests")
  void malformedAndInlineRequestsGetTheSameReplies(String request) throws IOException {
    try (Client ours = new Client(port);
        Client theirs = new Client(real.port())) {
      ours.write(request);
      theirs.write(request);

      assertThat(normalize("", ours.read())).isEqualTo(normalize("", theirs.read()));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "0.1, 0.1",
    "1e2, 100",
    "-2.50, -2.5",
    "1e17, 100000000000000000",
    "1e30, 1e+30",
    "0.00001, 0.00001",
    "1.5e-9, 1.5e-9",
    "3.141592653589793, 3.141592653589793",
    "+Infinity, inf"
  })
  void scoresHaveTheFormatOfRedis8(String given, String expected) throws IOException {
    for (int server : isRecent ? List.of(port, real.port()) : List.of(port)) {
      try (Client client = new Client(server)) {
        client.call("ZADD", "format", given, "member");

        assertThat(client.call("ZSCORE", "format", "member")).isEqualTo("$" + expected);
      }
    }
  }
}
