package io.ashlar.kv.tool;

import io.ashlar.kv.KvClient;
import io.ashlar.network.Cluster;
import io.ashlar.network.Tls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The command-line options for connecting to a cluster. */
final class ClientOptions {
  @Option(
      names = "--members",
      required = true,
      description = "Some nodes, as host1:7000,host2:7000.")
  String members = "";

  @Option(names = "--cluster", description = "The name of the cluster. Default: default.")
  String name = "default";

  @Option(
      names = "--cluster-id",
      paramLabel = "HEX",
      description = "Makes a client ignore nodes with another cluster id.")
  Optional<String> id = Optional.empty();

  @Option(
      names = "--tls",
      arity = "3",
      paramLabel = "PEM",
      description = "Certificate, key and authority for mutual TLS.")
  Path[] tls = {};

  KvClient connect() {
    Cluster seeds = Cluster.ofClient(members).withName(name);
    Cluster cluster =
        id.map(HexFormat::fromHexDigitsToLong).map(seeds::withExpectedId).orElse(seeds);
    return KvClient.builder(
            tls.length == 0
                ? cluster
                : cluster.withTls(Tls.ofIdentity(tls[0], tls[1]).withTrust(tls[2])))
        .startupWait(Duration.ofSeconds(20))
        .build();
  }
}
