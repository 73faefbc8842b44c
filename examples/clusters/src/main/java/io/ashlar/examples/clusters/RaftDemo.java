package io.ashlar.examples.clusters;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.raft.GroupMember;
import io.ashlar.raft.RaftException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A prompt that injects faults into a group under load, and prints how long writes stalled. */
record RaftDemo(RaftGroup group, PrintWriter out) {
  private static final String HELP =
      "Commands: kill b, start b, wipe b, add d, remove d, members, quit";

  public static void main(String[] arguments) throws IOException {
    try (RaftGroup group = new RaftGroup()) {
      new RaftDemo(group, new PrintWriter(System.out, true, UTF_8))
          .run(new BufferedReader(new InputStreamReader(System.in, UTF_8)));
    }
  }

  void run(BufferedReader in) throws IOException {
    out.println("Starting a, b and c, and a client that writes without a pause.");
    group.awaitWrites(100);
    printMembers();
    out.println(HELP);
    for (String line = prompt(in); line != null && !line.equals("quit"); line = prompt(in)) {
      try {
        execute(line.split("\\s+", -1));
      } catch (IllegalArgumentException | IllegalStateException | RaftException e) {
        out.println(e.getMessage());
      }
    }
  }

  private @Nullable String prompt(BufferedReader in) throws IOException {
    out.print("> ");
    out.flush();
    String line = in.readLine();
    return line == null ? null : line.strip();
  }

  private void execute(String[] words) throws IOException {
    // Without exactly one argument, a period is appended, so only "members" can match a case.
    switch (words.length == 2 ? words[0] : String.join(" ", words) + ".") {
      case "kill" -> group.servers().kill(words[1]);
      case "start" -> group.start(words[1]);
      case "wipe" -> group.wipe(words[1]);
      case "add" -> group.client().add(group.launch(words[1]));
      case "remove" -> {
        group.client().remove(words[1]);
        group.retire(words[1]);
      }
      case "members." -> {}
      default -> throw new IllegalArgumentException(HELP);
    }
    if (2 * group.servers().runningCount() <= group.servers().names().size()) {
      throw new IllegalStateException(
          "No majority runs. Writes stand still until you start a member.");
    }
    Duration longest = group.awaitWrites(100);
    out.println(
        "Writes stood still for %d ms. Acknowledged %d, lost %d, failed %d."
            .formatted(longest.toMillis(), group.acknowledged(), group.lost(), group.failed()));
    printMembers();
  }

  private void printMembers() {
    for (GroupMember member : group.client().members()) {
      out.printf(
          "  %s %s %s, %s, lag %d%n",
          member.name(),
          member.address(),
          member.role(),
          member.isConnected() ? "connected" : "disconnected",
          member.lag());
    }
  }
}
