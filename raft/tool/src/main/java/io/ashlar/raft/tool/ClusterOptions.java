package io.ashlar.raft.tool;

import io.ashlar.network.Cluster;
import io.ashlar.network.Tls;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that describe a group. */
final class ClusterOptions {
  @Option(
      names = "--members",
      required = true,
      description = "The members, as a=host1:7100,b=host2:7100.")
  String members = "";

  @Option(names = "--cluster", description = "The name of the group. Default: default.")
  String name = "default";

  @Option(
      names = "--tls",
      split = ",",
      paramLabel = "CERTIFICATE,KEY,AUTHORITY",
      hideParamSyntax = true,
      description = "PEM files for mutual TLS.")
  List<Path> tls = new ArrayList<>();

  Cluster ofClient() {
    return complete(Cluster.ofClient(members));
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
