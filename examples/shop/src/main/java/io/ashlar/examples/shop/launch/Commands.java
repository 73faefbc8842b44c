package io.ashlar.examples.shop.launch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The commands of the launcher's console. */
public final class Commands {
  static final String HELP =
      "Commands:  status, kill NAME, start NAME, promote, tokens COUNT FILE, quit";

  private Commands() {}

  /** Runs a line, and returns the response. */
  public static String run(Deployment shop, String line) {
    String[] words = line.strip().split("\\s+", 3);
    try {
      switch (words[0] + "/" + (words.length - 1)) {
        case "status/0" -> {}
        case "kill/1" -> shop.kill(words[1]);
        case "start/1" -> shop.restart(words[1]);
        case "promote/0" -> shop.promote();
        case "tokens/2" -> {
          return writeTokens(shop, Integer.parseInt(words[1]), Path.of(words[2]));
        }
        default -> {
          return HELP;
        }
      }
      return shop.status();
    } catch (RuntimeException | IOException e) {
      return "failed: " + e.getMessage();
    }
  }

  private static String writeTokens(Deployment shop, int count, Path file) throws IOException {
    TestTokens tokens = shop.tokens();
    List<String> lines = new ArrayList<>(List.of(tokens.admin()));
    lines.addAll(tokens.customers("buyer", count));
    Files.write(file, lines);
    return "written: the token of an administrator, and those of " + count + " customers";
  }
}
