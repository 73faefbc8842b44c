package io.ashlar.raft.tool;

import io.ashlar.network.Cluster;
import io.ashlar.network.Tls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that describe a group. */
final class ClusterOptions {
  @Option(
      names = "--members",
      required = true,
      description = "The members, as a=host1:7100,b=host2:7100. A client needs no names.")
  String members = "";

  @Option(names = "--cluster", description = "The name of the group. Default: default.")
  String name = "default";

  @Option(
      names = "--cluster-id",
      paramLabel = "HEX",
      description = "Makes a client ignore nodes with another cluster id.")
  Optional<String> id = Optional.empty();

  @Option(
      names = "--tls",
      paramLabel = "CERTIFICATE,KEY,AUTHORITY",
      description = "PEM files for mutual TLS.")
  @Nullable String tls;

  Cluster ofClient() {
    Cluster seeds = withNameAndTls(Cluster.ofClient(members));
    return id.map(HexFormat::fromHexDigitsToLong).map(seeds::withExpectedId).orElse(seeds);
  }

  Cluster ofMember(String self, Path directory) {
    return withNameAndTls(Cluster.of(self, members).withDirectory(directory));
  }

  private Cluster withNameAndTls(Cluster cluster) {
    if (tls == null) {
      return cluster.withName(name);
    }
    List<String> files = List.of(tls.split(",", -1));
    if (files.size() != 3 || files.contains("")) {
      throw new IllegalArgumentException("--tls=" + tls + ", must be CERTIFICATE,KEY,AUTHORITY");
    }
    return cluster
        .withName(name)
        .withTls(
            Tls.ofIdentity(existingFile(files.get(0)), existingFile(files.get(1)))
                .withTrust(existingFile(files.get(2))));
  }

  /** Returns the path of an argument that names an input file. */
  static Path existingFile(String name) {
    Path file = Path.of(name);
    if (!Files.exists(file)) {
      throw new IllegalArgumentException("the file " + name + " does not exist");
    }
    return file;
  }
}
