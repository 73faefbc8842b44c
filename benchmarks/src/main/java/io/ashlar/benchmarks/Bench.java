package io.ashlar.benchmarks;

import io.ashlar.benchmarks.harness.Suite;
import io.ashlar.benchmarks.harness.cli.BenchCommand;
import io.ashlar.benchmarks.harness.cli.Installation;
import io.ashlar.benchmarks.harness.cli.JmhCommand;
import io.ashlar.benchmarks.harness.cli.SelfTestCommand;
import io.ashlar.benchmarks.harness.cli.SimulateCommand;
import io.ashlar.benchmarks.harness.jmh.Versions;
import io.ashlar.benchmarks.simulators.balancing.BalancingCommand;
import io.ashlar.benchmarks.simulators.balancing.RingCommand;
import io.ashlar.benchmarks.simulators.eviction.CacheSimulator;
import io.ashlar.benchmarks.simulators.overload.OverloadCommand;
import io.ashlar.benchmarks.suites.btree.BTreeMapSuite;
import io.ashlar.benchmarks.suites.btreestore.BTreeStoreSuite;
import io.ashlar.benchmarks.suites.cache.CacheSuite;
import io.ashlar.benchmarks.suites.cache.PolicySuite;
import io.ashlar.benchmarks.suites.cache.SelfTest;
import io.ashlar.benchmarks.suites.coordination.CoordinationSuite;
import io.ashlar.benchmarks.suites.echo.EchoSuite;
import io.ashlar.benchmarks.suites.examples.ExamplesSuite;
import io.ashlar.benchmarks.suites.kv.KvSuite;
import io.ashlar.benchmarks.suites.loadbalancer.LoadBalancerSuite;
import io.ashlar.benchmarks.suites.log.LogSuite;
import io.ashlar.benchmarks.suites.lsm.LsmSuite;
import io.ashlar.benchmarks.suites.messaging.MessagingSuite;
import io.ashlar.benchmarks.suites.microblog.MicroblogSuite;
import io.ashlar.benchmarks.suites.proxy.ProxySuite;
import io.ashlar.benchmarks.suites.raft.RaftSuite;
import io.ashlar.benchmarks.suites.resilience.ResilienceSuite;
import io.ashlar.benchmarks.suites.rpc.RpcSuite;
import io.ashlar.benchmarks.suites.sharding.ShardingSuite;
import io.ashlar.benchmarks.suites.shop.ShopSuite;
import io.ashlar.benchmarks.suites.spring.SpringSuite;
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
        BTreeStoreSuite.suite(versions),
        LogSuite.suite(versions),
        LsmSuite.suite(versions),
        LoadBalancerSuite.suite(versions),
        ProxySuite.suite(versions),
        SpringSuite.suite(versions),
        RpcSuite.suite(versions),
        RaftSuite.suite(versions),
        KvSuite.suite(versions),
        EchoSuite.suite(versions),
        ExamplesSuite.suite(installation.target().resolve("../../examples").normalize()),
        // Last, because its servers stay until the run ends.
        CoordinationSuite.suite(versions),
        MessagingSuite.suite(versions),
        ShardingSuite.suite(versions),
        MicroblogSuite.suite(installation.target().resolve("../../examples").normalize()),
        ShopSuite.suite());
  }

  /**
   * Ends the child processes, so that a stopped run leaves no fork that would disturb the next one.
   */
  private static void endChildren() {
    ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly);
  }
}
