package io.ashlar.examples.simulators.balancing;

import io.ashlar.loadbalancer.hash.HashRing;
import io.ashlar.loadbalancer.hash.MaglevTable;
import io.ashlar.loadbalancer.hash.RingSvg;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code ./examples/simulators/start ring}: draws and analyses a hash ring. */
@Command(
    name = "ring",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Shows how evenly a hash ring distributes keys.",
      "",
      "For your ring and for others, it prints the standard deviation of the nodes' shares with its"
          + " range over the trials, the largest and the smallest share, all divided by the mean,"
          + " the share of keys that move when a node leaves, and how many of them move between"
          + " other nodes."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {"0:done", "1:the picture could not be written", "2:wrong usage"})
public final class RingCommand implements Callable<Integer> {
  private static final int MAX_NODES = 10_000;
  private static final int MAX_TRIALS = 1_000;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--nodes",
      defaultValue = "100",
      paramLabel = "N",
      description = "Nodes on the ring, at least 2; default: ${DEFAULT-VALUE}.")
  private int nodes;

  @Option(
      names = "--vnodes",
      defaultValue = "150",
      paramLabel = "N",
      description = "Points of each node; default: ${DEFAULT-VALUE}.")
  private int vnodes;

  @Option(
      names = "--trials",
      defaultValue = "5",
      paramLabel = "N",
      description = "Sets of node names for the average; default: ${DEFAULT-VALUE}.")
  private int trials;

  @Option(
      names = "--svg",
      paramLabel = "FILE",
      description = "Draw the ring of the first trial into this file.")
  private Optional<Path> svg = Optional.empty();

  /** Creates the command; picocli sets its options. */
  public RingCommand() {}

  @Override
  public Integer call() {
    PrintWriter out = spec.commandLine().getOut();
    try {
      requireInRange("--nodes", nodes, 2, MAX_NODES);
      requireInRange("--trials", trials, 1, MAX_TRIALS);
      out.println(BalanceRow.HEAD);
      TreeSet<Integer> compared = new TreeSet<>(List.of(1, 40, 150, 1_000, vnodes));
      for (int points : compared) {
        String name = "ring, V = " + points + (points == vnodes ? " (yours)" : "");
        out.println(BalanceRow.of(name, nodes, trials, ids -> HashRing.of(ids, points)));
      }
      out.println(
          BalanceRow.of(
              "Maglev, 65,537 slots",
              nodes,
              trials,
              ids -> MaglevTable.of(ids, MaglevTable.DEFAULT_SLOTS)));

    } catch (IllegalArgumentException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
    out.flush();
    return svg.isEmpty() || tryDraw(svg.get()) ? 0 : 1;
  }

  private static void requireInRange(String option, int value, int min, int max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          option + "=" + value + ", must be from " + min + " to " + max);
    }
  }

  private boolean tryDraw(Path file) {
    String title = nodes + " nodes with " + vnodes + " points each";
    try {
      Files.writeString(
          file, RingSvg.render(title, HashRing.of(BalanceRow.nodes(nodes, 0), vnodes)));
      return true;
    } catch (IOException e) {
      spec.commandLine().getErr().println(file + " cannot be written: " + e);
      return false;
    }
  }
}
