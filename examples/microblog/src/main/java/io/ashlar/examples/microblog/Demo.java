package io.ashlar.examples.microblog;

import io.ashlar.examples.launcher.Console;
import io.ashlar.examples.launcher.NodeMain;
import io.ashlar.examples.microblog.lab.Lab;
import io.ashlar.examples.microblog.node.Gateway;
import io.ashlar.examples.microblog.node.Instance;

/** Starts the whole system with a prompt, or one of its processes for a separate host. */
public final class Demo {
  private Demo() {}

  /**
   * Runs the example.
   *
   * @param arguments {@code instance}, {@code gateway}, or those of {@link Console#launch}
   */
  public static void main(String[] arguments) {
    System.setProperty("java.awt.headless", "true");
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
