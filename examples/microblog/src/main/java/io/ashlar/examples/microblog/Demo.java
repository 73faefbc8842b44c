package io.ashlar.examples.microblog;

import io.ashlar.examples.launcher.Console;
import io.ashlar.examples.launcher.NodeMain;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.examples.microblog.lab.Lab;
import io.ashlar.examples.microblog.node.Gateway;
import io.ashlar.examples.microblog.node.Instance;
import java.security.Security;

/** Starts the whole system with a prompt, or one of its processes for a separate host. */
public final class Demo {
  private Demo() {}

  /**
   * Runs the example.
   *
   * @param arguments {@code instance}, {@code gateway}, or a command of the prompt
   */
  public static void main(String[] arguments) {
    // A container comes back with a new address, and the JVM would keep the old one for 30 seconds.
    Security.setProperty("networkaddress.cache.ttl", "1");
    Security.setProperty("networkaddress.cache.negative.ttl", "1");
    System.setProperty("java.awt.headless", "true");
    String level = Settings.ofEnvironment().text("LOG_LEVEL", "INFO");
    if (!level.matches("(?i)error|warn|info|debug")) { // Logback would take it as DEBUG.
      System.err.println(
          "error: EXAMPLE_LOG_LEVEL=" + level + " must be ERROR, WARN, INFO or DEBUG");
      System.exit(2);
    }
    switch (arguments.length == 0 ? "" : arguments[0]) {
      case "instance" -> NodeMain.run(Instance.class);
      case "gateway" -> NodeMain.run(Gateway.class);
      default -> {
        System.getProperties().putIfAbsent("logback.configurationFile", "logback-prompt.xml");
        Console.launch(Lab::start, arguments);
      }
    }
  }
}
