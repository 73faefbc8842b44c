package io.ashlar.raft;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** A replicated map of strings for tests, in which an absent key has the empty string. */
public final class KeyValueStore implements StateMachine {
  private enum Kind {
    GET,
    PUT,
    APPEND,
    COMPARE_AND_SET
  }

  private record Command(Kind kind, String key, String value, String expected) {
    byte[] encode() {
      return String.join("\n", kind.name(), key, value, expected).getBytes(UTF_8);
    }

    static Command decode(byte[] bytes) {
      String[] fields = new String(bytes, UTF_8).split("\n", -1);
      return new Command(Kind.valueOf(fields[0]), fields[1], fields[2], fields[3]);
    }
  }

  private final Map<String, String> values = new TreeMap<>();

  @Override
  public int versionOf(byte[] command) {
    Command.decode(command); // throws if the command is malformed
    return 1;
  }

  /** Returns the previous value. */
  @Override
  public byte[] apply(long index, byte[] bytes) {
    Command command = Command.decode(bytes);
    String previous = values.getOrDefault(command.key, "");
    values.put(
        command.key,
        switch (command.kind) {
          case GET -> previous;
          case PUT -> command.value;
          case APPEND -> previous + command.value;
          case COMPARE_AND_SET -> previous.equals(command.expected) ? command.value : previous;
        });
    return previous.getBytes(UTF_8);
  }

  @Override
  public byte[] query(byte[] query) {
    return values.getOrDefault(Command.decode(query).key, "").getBytes(UTF_8);
  }

  @Override
  public SnapshotTask snapshot(Path folder) {
    List<String> lines =
        values.entrySet().stream()
            .flatMap(entry -> Stream.of(entry.getKey(), entry.getValue()))
            .toList();
    return () -> Files.write(folder.resolve("values"), lines);
  }

  @Override
  public void restore(Path folder) throws IOException {
    List<String> lines = Files.readAllLines(folder.resolve("values"));
    values.clear();
    for (int i = 0; i < lines.size(); i += 2) {
      values.put(lines.get(i), lines.get(i + 1));
    }
  }

  /** The operations of the store. Each returns the value that the key had before it. */
  public record Client(RaftClient raft) {
    public String get(String key) {
      return new String(raft.query(new Command(Kind.GET, key, "", "").encode()), UTF_8);
    }

    public void put(String key, String value) {
      raft.call(new Command(Kind.PUT, key, value, "").encode());
    }

    public CompletableFuture<String> getAsync(String key) {
      return text(raft.queryAsync(new Command(Kind.GET, key, "", "").encode()));
    }

    public CompletableFuture<String> putAsync(String key, String value) {
      return call(new Command(Kind.PUT, key, value, ""));
    }

    public CompletableFuture<String> appendAsync(String key, String value) {
      return call(new Command(Kind.APPEND, key, value, ""));
    }

    public CompletableFuture<String> compareAndSetAsync(String key, String expected, String value) {
      return call(new Command(Kind.COMPARE_AND_SET, key, value, expected));
    }

    private CompletableFuture<String> call(Command command) {
      return text(raft.callAsync(command.encode()));
    }

    private static CompletableFuture<String> text(CompletableFuture<byte[]> result) {
      return result.thenApply(bytes -> new String(bytes, UTF_8));
    }
  }
}
