package io.ashlar.testkit.files;

import static io.ashlar.testkit.files.CrashingDisk.DRAWS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.SeedRange;
import io.ashlar.testkit.random.Weight;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What a lost change of names takes along, so that a durable file is never without a name. Replay
 * one seed by {@code -Dashlar.seed=N}.
 */
@Tag("long")
class LostNamesTest {
  private static final String[] DIRECTORIES = {"/", "/a", "/b", "/a/s", "/b/s", "/a/s/t"};

  private final CrashingDisk disk = new CrashingDisk();

  static LongStream seeds() {
    return SeedRange.select(1, 12).stream();
  }

  @Test
  void removingADirectoryDependsOnEarlierMovesOutOfIt() throws IOException {
    moveAFileFromDirectoryToDirectory();
    Files.delete(disk.at("/a"));

    assertFoundOnce("/a/x", "/b/x");
  }

  @Test
  void replacingADirectoryDependsOnEarlierMovesOutOfIt() throws IOException {
    givenDurableDirectories("/c");
    moveAFileFromDirectoryToDirectory();
    move("/c", "/a");

    assertFoundOnce("/a/x", "/b/x");
  }

  @Test
  void nothingMovesIntoADirectoryThatWasNeverMade() throws IOException {
    moveAFileIntoANewDirectory();

    assertFoundOnce("/b/x", "/a/s/x");
  }

  @Test
  void noTwoDirectoriesEndUpWithinEachOther() throws IOException {
    moveADirectoryIntoOneThatLeftIt();

    assertFoundOnce("/b/a/x", "/p/a/x");
  }

  @Test
  void aFileThatWasNeverCreatedHasNoLinks() throws IOException {
    Files.createFile(disk.at("/f"));
    Files.createLink(disk.at("/g"), disk.at("/f"));

    Set<String> outcomes = new TreeSet<>();
    for (int i = 0; i < DRAWS; i++) {
      CrashFileSystem after = disk.crash(CrashPolicy.RANDOM_SUBSET);
      outcomes.add(Files.exists(after.getPath("/f")) + " " + Files.exists(after.getPath("/g")));
    }

    assertThat(outcomes).containsExactly("false false", "true false", "true true");
  }

  // The same when it is an fsync that stores one change and not another

  @Test
  void forcingTheSourceOfAMovePersistsItsNewTargetDirectory() throws IOException {
    moveAFileIntoANewDirectory();

    disk.force("/b");

    assertThat(disk.afterLosingUnsynced("/a/s/x")).isEqualTo("x");
  }

  @Test
  void forcingAMovedDirectoryPersistsTheMovesItDependsOn() throws IOException {
    moveADirectoryIntoOneThatLeftIt();

    disk.force("/");

    assertThat(disk.afterLosingUnsynced("/p/a/x")).isEqualTo("x");
  }

  // All together

  @ParameterizedTest
  @MethodSource("seeds")
  void filesThatAreOnlyMovedAreFoundOnceAfterAnyCrash(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    List<String> history = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      disk.givenDurable("/x" + i, 1, 'x');
    }
    for (int step = 0; step < 150; step++) {
      history.add(step(random));
      for (CrashPolicy policy : CrashPolicy.values()) {
        CrashFileSystem image = disk.fileSystem.crash(policy, random);
        assertThat(files(image).map(file -> file.getFileName().toString()))
            .as("seed %d, %s after %s", seed, policy, history)
            .containsExactlyInAnyOrder("x0", "x1", "x2");
      }
    }
  }

  private enum Step {
    @Weight(5)
    CREATE_DIRECTORY,
    @Weight(2)
    DELETE_DIRECTORY,
    @Weight(2)
    MOVE_DIRECTORY,
    @Weight(3)
    FORCE,
    SYNC,
    @Weight(7)
    MOVE_FILE
  }

  private String step(SplittableRandom random) throws IOException {
    String directory = DIRECTORIES[random.nextInt(DIRECTORIES.length)];
    String other = DIRECTORIES[random.nextInt(DIRECTORIES.length)];
    Step choice = Choices.sample(random, Step.class);
    try {
      if (choice == Step.CREATE_DIRECTORY) {
        Files.createDirectory(disk.at(directory));
        return "mkdir " + directory;
      } else if (choice == Step.DELETE_DIRECTORY) {
        Files.delete(disk.at(directory));
        return "rmdir " + directory;
      } else if (choice == Step.MOVE_DIRECTORY) {
        move(directory, other);
        return "mv " + directory + " " + other;
      } else if (choice == Step.FORCE) {
        disk.force(directory);
        return "force " + directory;
      } else if (choice == Step.SYNC) {
        disk.fileSystem.sync();
        return "sync";
      }
      Path file = files(disk.fileSystem).toList().get(random.nextInt(3));
      String target = disk.at(directory).resolve(file.getFileName()).toString();
      move(file.toString(), target);
      return "mv " + file + " " + target;
    } catch (FileSystemException refused) {
      return "refused";
    }
  }

  private static Stream<Path> files(CrashFileSystem fileSystem) {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> paths = Files.walk(fileSystem.getPath("/"))) {
      paths.filter(Files::isRegularFile).forEach(found::add);
    } catch (IOException e) {
      return fail("a tree cannot be walked", e);
    }
    return found.stream();
  }

  private void moveAFileFromDirectoryToDirectory() throws IOException {
    givenDurableDirectories("/a", "/b");
    disk.givenDurable("/a/x", 1, 'x');
    move("/a/x", "/b/x");
  }

  private void moveAFileIntoANewDirectory() throws IOException {
    givenDurableDirectories("/b");
    disk.givenDurable("/b/x", 1, 'x');
    Files.createDirectory(disk.at("/a"));
    Files.createDirectory(disk.at("/a/s"));
    move("/b/x", "/a/s/x");
  }

  private void moveADirectoryIntoOneThatLeftIt() throws IOException {
    givenDurableDirectories("/p", "/b", "/b/a");
    disk.givenDurable("/b/a/x", 1, 'x');
    move("/b/a", "/p/a");
    move("/b", "/p/a/b");
  }

  private void givenDurableDirectories(String... paths) throws IOException {
    for (String path : paths) {
      Files.createDirectory(disk.at(path));
    }
    disk.fileSystem.sync();
  }

  private void move(String from, String to) throws IOException {
    Files.move(disk.at(from), disk.at(to), StandardCopyOption.ATOMIC_MOVE);
  }

  private void assertFoundOnce(String... names) {
    for (CrashPolicy policy : CrashPolicy.values()) {
      for (int i = 0; i < DRAWS; i++) {
        CrashFileSystem after = disk.crash(policy);
        assertThat(names)
            .as("%s", policy)
            .filteredOn(name -> Files.exists(after.getPath(name)))
            .hasSize(1);
      }
    }
  }
}
