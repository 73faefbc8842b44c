package io.ashlar.examples.filesystem;

import io.ashlar.examples.launcher.Console;
import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Node;
import io.ashlar.examples.launcher.Settings;
import java.util.stream.Collectors;

/** Starts the file system with a prompt. */
public final class Demo {
  private Demo() {}

  /** Runs the example. The arguments are those of {@link Console#launch}. */
  public static void main(String[] arguments) {
    Console.launch(Demo::start, arguments);
  }

  static Node start(Console console, Launcher launcher, Settings settings) {
    Deployment deployment = new Deployment(launcher, settings);
    console.print(
        "The file system is ready, with " + deployment.client.list("/").size() + " files.");
    console.print("Try: put README.md /readme");
    Shell.addTo(console, deployment::requireClient);
    console.add(
        "where PATH",
        "lists the servers of each chunk",
        args ->
            deployment.requireClient().chunksOf(args.get(0)).stream()
                .map(chunk -> chunk.id() + " " + deployment.holders(chunk))
                .collect(Collectors.joining("\n")));
    console.add(
        "servers", "lists the addresses of the chunk servers", args -> deployment.addresses());
    console.add(
        "leader", "names the master that leads", args -> deployment.requireClient().leader());
    console.add(
        "corrupt PATH",
        "flips a bit in one replica of a file",
        args -> {
          Chunk chunk =
              deployment.requireClient().chunksOf(args.get(0)).stream()
                  .filter(each -> !each.servers().isEmpty())
                  .findFirst()
                  .orElseThrow(() -> new IllegalArgumentException("the file has no replica"));
          String server = deployment.holders(chunk).get(0);
          deployment.corrupt(server, chunk, chunk.length() / 2);
          return "flipped a bit in " + deployment.fileOf(server, chunk);
        });
    console.add(
        "break",
        "kills two servers at once, then the leader of the masters",
        args -> {
          launcher.requireAlive(launcher.names());
          return report(new BreakIt(deployment, settings).run(launcher, console::print));
        });
    return deployment;
  }

  private static String report(BreakIt.Result result) {
    if (result.badFiles() > 0) {
      throw new IllegalStateException("not every file is whole: " + result);
    }
    return "all %d chunks have three replicas again after %.1f s%nfiles: %d; reads: %d, failed or wrong: %d"
        .formatted(
            result.chunks(),
            result.repairSeconds(),
            result.files(),
            result.reads(),
            result.badFiles());
  }
}
