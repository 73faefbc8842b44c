package io.ashlar.cache.jcache;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarFile;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import javax.cache.Cache;
import javax.cache.CacheManager;
import org.jsr107.tck.CacheTest;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.runner.Description;
import org.junit.runner.JUnitCore;
import org.junit.runner.Request;
import org.junit.runner.Result;
import org.junit.runner.manipulation.Filter;

/** Runs the JSR-107 compatibility kit, except for the annotation tests, which need a container. */
class JCacheTckTest {
  /** They wait for five seconds each. */
  private static final Pattern SLEEPING = Pattern.compile("testCacheStatisticsRemoveAll.*");

  /** Held, so that it stays silent: the kit tells of each of its servers. */
  private static final Logger LOG = Logger.getLogger("org.jsr107");

  /** The kit asks what {@code unwrap} can give. */
  @BeforeAll
  static void prepareTheKit() {
    LOG.setLevel(Level.OFF);
    // Otherwise the kit's servers listen on the machine's network address.
    System.setProperty("org.jsr107.tck.support.server.address", "127.0.0.1");
    System.setProperty(Cache.class.getName(), io.ashlar.cache.Cache.class.getName());
    System.setProperty(Cache.Entry.class.getCanonicalName(), Cache.Entry.class.getName());
    System.setProperty(CacheManager.class.getName(), CacheManager.class.getName());
  }

  @Test
  @Tag("long")
  void passesTheTestKit() throws Exception {
    Result result = run(false);

    assertThat(result.getFailures()).isEmpty();
    assertThat(result.getRunCount()).as("tests, as the README says").isEqualTo(479);
  }

  @Test
  @Tag("soak")
  void passesTheTestsThatSleep() throws Exception {
    Result result = run(true);

    assertThat(result.getFailures()).isEmpty();
    assertThat(result.getRunCount()).isEqualTo(2);
  }

  private static Result run(boolean sleeping) throws Exception {
    return new JUnitCore()
        .run(
            Request.classes(classes())
                .filterWith(
                    new Filter() {
                      @Override
                      public boolean shouldRun(Description description) {
                        return description.isSuite()
                            ? description.getChildren().stream().anyMatch(this::shouldRun)
                            : SLEEPING.matcher(description.getMethodName()).matches() == sleeping;
                      }

                      @Override
                      public String describe() {
                        return "sleeping=" + sleeping;
                      }
                    }));
  }

  private static Class<?>[] classes() throws IOException, URISyntaxException {
    URI kit = CacheTest.class.getProtectionDomain().getCodeSource().getLocation().toURI();
    try (JarFile jar = new JarFile(Path.of(kit).toFile())) {
      List<Class<?>> classes =
          jar.stream()
              .map(entry -> entry.getName())
              .filter(name -> name.matches(".*/(?!Abstract)\\w*Test1?\\.class"))
              .filter(name -> !name.contains("annotation"))
              .sorted()
              .<Class<?>>map(name -> load(name.replace('/', '.').replaceAll("\\.class$", "")))
              .toList();
      return classes.toArray(Class<?>[]::new);
    }
  }

  private static Class<?> load(String name) {
    try {
      return Class.forName(name);
    } catch (ClassNotFoundException e) {
      throw new AssertionError(e);
    }
  }
}
