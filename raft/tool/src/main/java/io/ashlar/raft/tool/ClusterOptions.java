package io.ashlar.raft.tool;

import io.ashlar.network.Cluster;
import io.ashlar.network.Tls;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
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
      split = ",",
      paramLabel = "CERTIFICATE,KEY,AUTHORITY",
      hideParamSyntax = true,
      description = "PEM files for mutual TLS.")
  List<Path> tls = new ArrayList<>();

  Cluster ofClient() {
    Cluster seeds = complete(Cluster.ofClient(members));
    return id.map(HexFormat::fromHexDigitsToLong).map(seeds::withExpectedId).orElse(seeds);
  }

  Cluster ofMember(String self, Path directory) {
    return complete(Cluster.of(self, members).withDirectory(directory));
  }

  private Cluster complete(Cluster cluster) {
    if (tls.isEmpty()) {
      return cluster.withName(name);
    } else if (tls.size() != 3) {
      throw new IllegalArgumentException("--tls=" + tls + ", must be CERTIFICATE,KEY,AUTHORITY");
    }
    return cluster
        .withName(name)
        .withTls(Tls.ofIdentity(tls.get(0), tls.get(1)).withTrust(tls.get(2)));
  }
}
