package io.ashlar.examples.launcher;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Runs one node as a process, which is configured by its environment variables. */
public final class NodeMain {
  private static final String LOG_LEVEL = "org.slf4j.simpleLogger.defaultLogLevel";
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);

  private NodeMain() {}

  /**
   * Runs a child of the launcher.
   *
   * @param arguments the class of the node, and the file to create when it is ready
   */
  public static void main(String[] arguments) throws ClassNotFoundException, IOException {
    // Initializing the class would create its logger, and so fix the level before start sets it.
    Class<?> type =
        Class.forName(arguments[0], /* initialize= */ false, NodeMain.class.getClassLoader());
    start(type.asSubclass(Node.class));
    Files.createFile(Path.of(arguments[1]));
    Waits.forever();
  }

  /** Runs a node in this process until the process is stopped. */
  public static void run(Class<? extends Node> type) {
    start(type);
    System.out.println("ready");
    Waits.forever();
  }

  private static void start(Class<? extends Node> type) {
    System.setProperty(LOG_LEVEL, System.getProperty(LOG_LEVEL, "info"));
    try {
      Node node = create(type, Settings.ofEnvironment());
      Runtime.getRuntime().addShutdownHook(new Thread(() -> close(node), "close"));
    } catch (RuntimeException e) {
      System.err.println("error: " + Console.explain(e));
      System.exit(1);
    }
  }

  private static void close(Node node) {
    CompletableFuture.runAsync(node::close, task -> new Thread(task).start())
        .orTimeout(CLOSE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        .join();
  }

  static Node create(Class<? extends Node> type, Settings settings) {
    try {
      Constructor<? extends Node> constructor = type.getDeclaredConstructor(Settings.class);
      constructor.setAccessible(true);
      return constructor.newInstance(settings);
    } catch (InvocationTargetException e) {
      throw new IllegalStateException(type.getSimpleName() + " did not start", e.getCause());
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException(type + " needs a constructor that takes Settings", e);
    }
  }
}
