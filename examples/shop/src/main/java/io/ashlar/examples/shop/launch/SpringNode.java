package io.ashlar.examples.shop.launch;

import io.ashlar.examples.launcher.Launcher;
import io.ashlar.examples.launcher.Node;
import io.ashlar.examples.launcher.Settings;
import io.ashlar.examples.shop.ShopApplication;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import tools.jackson.databind.json.JsonMapper;

/**
 * The application as a node of the launcher. Its properties arrive in the variable {@code
 * PROPERTIES}, because every user of the machine could read them in the arguments of a process.
 */
public final class SpringNode implements Node {
  /**
   * Disables the optimizing JIT compiler. With eight JVMs on a few cores, the optimizing compilers
   * would compete with the requests for many minutes.
   */
  static final String SMALL_JVM =
      "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmn48m -Xmx320m -XX:+ExitOnOutOfMemoryError";

  private static final String SINGLE_JVM =
      "-XX:+UseSerialGC -Xmn128m -Xmx512m -XX:+ExitOnOutOfMemoryError";

  private final ConfigurableApplicationContext context;

  SpringNode(Settings settings) {
    context =
        new SpringApplicationBuilder(ShopApplication.class)
            .registerShutdownHook(false)
            .run(JsonMapper.shared().readValue(settings.text("PROPERTIES"), String[].class));
  }

  /** Starts a process with the given Spring properties, without waiting for it. */
  public static void start(
      Launcher launcher, String name, Settings settings, Map<String, String> properties) {
    boolean isAlone = String.valueOf(properties.get("spring.profiles.active")).startsWith("all");
    List<String> arguments =
        new ArrayList<>(List.of("--logging.config=classpath:logback-file.xml"));
    properties.forEach((key, value) -> arguments.add("--" + key + "=" + value));
    launcher.start(
        name,
        SpringNode.class,
        settings
            .withDefault("JAVA_OPTIONS", isAlone ? SINGLE_JVM : SMALL_JVM)
            .with("LOG_FILE", launcher.directory().resolve("log/" + name + ".log"))
            .with("PROPERTIES", JsonMapper.shared().writeValueAsString(arguments)));
  }

  @Override
  public void close() {
    context.close();
  }
}
