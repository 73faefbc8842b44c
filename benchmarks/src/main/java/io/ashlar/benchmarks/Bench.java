package io.ashlar.benchmarks;

import io.ashlar.benchmarks.balancing.BalancingCommand;
import io.ashlar.benchmarks.balancing.RingCommand;
import io.ashlar.benchmarks.btree.BTreeMapSuite;
import io.ashlar.benchmarks.cache.CacheSuite;
import io.ashlar.benchmarks.cache.PolicySuite;
import io.ashlar.benchmarks.cache.SelfTest;
import io.ashlar.benchmarks.capacity.CapacitySuite;
import io.ashlar.benchmarks.cli.BenchCommand;
import io.ashlar.benchmarks.cli.Installation;
import io.ashlar.benchmarks.cli.JmhCommand;
import io.ashlar.benchmarks.cli.SelfTestCommand;
import io.ashlar.benchmarks.cli.SimulateCommand;
import io.ashlar.benchmarks.echo.EchoSuite;
import io.ashlar.benchmarks.harness.Suite;
import io.ashlar.benchmarks.hitratio.HitRatioCommand;
import io.ashlar.benchmarks.jmh.Versions;
import io.ashlar.benchmarks.kv.KvSuite;
import io.ashlar.benchmarks.loadbalancer.LoadBalancerSuite;
import io.ashlar.benchmarks.log.LogSuite;
import io.ashlar.benchmarks.lsm.LsmSuite;
import io.ashlar.benchmarks.messaging.MessagingSuite;
import io.ashlar.benchmarks.overload.OverloadCommand;
import io.ashlar.benchmarks.proxy.ProxySuite;
import io.ashlar.benchmarks.raft.RaftSuite;
import io.ashlar.benchmarks.resilience.ResilienceSuite;
import io.ashlar.benchmarks.rpc.RpcSuite;
import io.ashlar.benchmarks.sharding.ShardingSuite;
import io.ashlar.benchmarks.simulation.CacheSimulator;
import io.ashlar.benchmarks.spring.SpringSuite;
import io.ashlar.benchmarks.testkit.RecordedVerdicts;
import io.ashlar.benchmarks.testkit.TestkitSuite;
import java.lang.ProcessBuilder.Redirect;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine;

/** Lists the suites and commands: each new one has a line here. */
public final class Bench {

  private Bench() {}

  /** Runs {@code ./bench} and exits with its code. */
  public static void main(String[] arguments) throws URISyntaxException {
    Path jar = Path.of(Bench.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    System.exit(run(Installation.around(jar), arguments));
  }

  static int run(Installation installation, String... arguments) {
    Runtime.getRuntime().addShutdownHook(new Thread(Bench::endChildren, "end-children"));
    return commandLine(installation).execute(arguments);
  }

  static CommandLine commandLine(Installation installation) {
    // JMH parses everything after `jmh`, including options.
    CommandLine jmh =
        new CommandLine(new JmhCommand(installation, Redirect.INHERIT))
            .setUnmatchedOptionsArePositionalParams(true);
    return BenchCommand.commandLine(installation, suites(installation))
        .addSubcommand(new SelfTestCommand(installation, SelfTest.planned()))
        .addSubcommand(new HitRatioCommand())
        .addSubcommand(new RingCommand())
        .addSubcommand(
            new CommandLine(new SimulateCommand())
                .addSubcommand(BalancingCommand.commandLine())
                .addSubcommand(new CacheSimulator())
                .addSubcommand(OverloadCommand.commandLine()))
        .addSubcommand(jmh);
  }

  static List<Suite> suites(Installation installation) {
    Versions versions = new Versions(installation.libraries());
    return List.of(
        CacheSuite.suite(versions),
        PolicySuite.suite(versions),
        ResilienceSuite.suite(versions),
        BTreeMapSuite.suite(versions),
        LogSuite.suite(versions),
        LsmSuite.suite(versions),
        LoadBalancerSuite.suite(versions),
        ProxySuite.suite(versions),
        CapacitySuite.suite(versions),
        SpringSuite.suite(versions),
        RpcSuite.suite(versions),
        RaftSuite.suite(versions),
        KvSuite.suite(versions),
        TestkitSuite.suite(versions, RecordedVerdicts.folder(installation.target())),
        EchoSuite.suite(versions),
        // Last, because its servers stay until the run ends.
        MessagingSuite.suite(versions),
        ShardingSuite.suite(versions));
  }

  /**
   * Ends the child processes, so that a stopped run leaves no fork that would disturb the next one.
   */
  private static void endChildren() {
    ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
  }
}
