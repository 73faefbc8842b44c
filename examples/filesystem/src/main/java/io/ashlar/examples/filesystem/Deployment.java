package io.ashlar.examples.filesystem;

import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Node;
import io.ashlar.examples.launcher.Settings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Three masters and six chunk servers on this machine. */
final class Deployment implements Node {
  static final int PORT = 8300;
  static final int PORTS = 9;

  private static final List<String> MASTERS = List.of("m1", "m2", "m3");

  final Client client;

  /** The names of the chunk servers by their addresses. */
  private final Map<String, String> names = new LinkedHashMap<>();

  private final Launcher launcher;

  Deployment(Launcher launcher, Settings given) {
    this.launcher = launcher;
    int port = given.freePorts(PORT, PORTS);
    for (int i = 1; i <= 6; i++) {
      names.put("127.0.0.1:" + (port + 2 + i), "s" + i);
      launcher.start("s" + i, ChunkServer.class, given.with("PORT", port + 2 + i));
    }
    Settings settings =
        given.with("MASTERS", masters(port)).with("SERVERS", String.join(",", names.keySet()));
    MASTERS.forEach(name -> launcher.start(name, Master.class, settings));
    launcher.awaitReady();
    client = new Client(settings);
  }

  /** Returns the client, or throws if it would wait in vain for a majority of the masters. */
  Client requireClient() {
    launcher.requireMajority(MASTERS);
    return client;
  }

  static String masters(int port) {
    return "m1=127.0.0.1:%s,m2=127.0.0.1:%s,m3=127.0.0.1:%s".formatted(port, port + 1, port + 2);
  }

  /** Returns a line with the address of each chunk server, by which logs and errors name it. */
  String addresses() {
    return names.entrySet().stream()
        .map(each -> each.getValue() + " " + each.getKey())
        .collect(Collectors.joining("\n"));
  }

  /** Returns the names of the servers that the master lists for a chunk. */
  List<String> holders(Chunk chunk) {
    return chunk.servers().stream().map(names::get).toList();
  }

  Path fileOf(String server, Chunk chunk) {
    return launcher.directory().resolve(server).resolve(chunk.id().toString());
  }

  /** Flips a bit in a replica, without its server's knowledge. */
  void corrupt(String server, Chunk chunk, long position) throws IOException {
    try (FileChannel file =
        FileChannel.open(
            fileOf(server, chunk), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      ByteBuffer one = ByteBuffer.allocate(1);
      file.read(one, position);
      file.write(one.put(0, (byte) (one.get(0) ^ 1)).rewind(), position);
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
