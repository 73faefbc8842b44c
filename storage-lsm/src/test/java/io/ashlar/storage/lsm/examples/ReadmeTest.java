package io.ashlar.storage.lsm.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReadmeTest {
  /** The examples are compiled as they are shown, from files of their own. */
  private static final String VISITS =
      """
          // snippet: visits
          import static io.ashlar.storage.log.StorageCodec.longs;
          import static io.ashlar.storage.log.StorageCodec.strings;

          import io.ashlar.storage.lsm.LsmStore;
          import io.ashlar.storage.lsm.TypedStore;
          import java.nio.file.Path;

          class Visits {
            void main() {
              try (LsmStore store = LsmStore.open(Path.of("visits"))) {
                TypedStore<String, Long> visits = store.typed("visits", strings(), longs());
                visits.update("/home", old -> old == null ? 1 : old + 1);
                visits.forEach((page, count) -> IO.println(page + ": " + count));
              }
            }
          }
          // end
      """;

  private static final String BIRDS =
      """
          // snippet: first
          import io.ashlar.storage.log.StorageCodec;
          import io.ashlar.storage.lsm.LsmStore;
          import io.ashlar.storage.lsm.TypedStore;
          import java.nio.file.Path;

          public class Birds {
            record SightingKey(String park, String bird) {}

            record Sightings(int count) {}

            public static void main(String[] arguments) {
              try (LsmStore store = LsmStore.open(Path.of("birds"))) {
                TypedStore<SightingKey, Sightings> seen =
                    store.typed(
                        "seen",
                        StorageCodec.recordKeys(SightingKey.class),
                        StorageCodec.recordValues(Sightings.class));
                seen.putIfAbsent(new SightingKey("Hyde", "owl"), new Sightings(0));
                seen.update(
                    new SightingKey("Hyde", "lark"),
                    old -> new Sightings(old == null ? 1 : old.count() + 1));
                seen.forEach((key, value) -> System.out.println(key + ": " + value));
              }
            }
          }
          // end
      """;

  @Test
  @Tag("long")
  void theFirstExampleRunsWhenItIsPastedIntoAFile(@TempDir Path directory) throws IOException {
    Files.writeString(directory.resolve("Visits.java"), VISITS);

    assertThat(run(directory, "Visits.java").lines()).containsExactly("/home: 1");
    assertThat(run(directory, "Visits.java").lines()).containsExactly("/home: 2");
  }

  @Test
  @Tag("long")
  void theExampleWithRecordsRunsWhenItIsPastedIntoAFile(@TempDir Path directory)
      throws IOException {
    Files.writeString(directory.resolve("Birds.java"), BIRDS);

    assertThat(run(directory, "Birds.java").lines())
        .containsExactly(
            "SightingKey[park=Hyde, bird=lark]: Sightings[count=1]",
            "SightingKey[park=Hyde, bird=owl]: Sightings[count=0]");
    assertThat(run(directory, "Birds.java")).contains("bird=lark]: Sightings[count=2]");
  }

  private static String run(Path directory, String file) throws IOException {
    Process java =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                file)
            .directory(directory.toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    return new String(java.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }
}
