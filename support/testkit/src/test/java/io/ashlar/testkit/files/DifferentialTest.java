package io.ashlar.testkit.files;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.random.Choices;
import io.ashlar.testkit.random.Weight;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Random operations do the same here as on the machine's own file system, errors included. */
@EnabledOnOs({OS.LINUX, OS.MAC})
class DifferentialTest {
  private static final String[] NAMES = {"a", "b", "a/x", "a/y", "b/x", "a/x/z"};

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void behavesLikeTheRealFileSystem(long seed, @TempDir Path real) throws IOException {
    Path simulated = CrashFileSystem.create().getPath("/");
    SplittableRandom chosen = new SplittableRandom(seed);
    SplittableRandom same = new SplittableRandom(seed);

    for (int step = 0; step < 400; step++) {
      String here = outcome(simulated, chosen);
      String there = outcome(real, same);
      assertThat(here).as("seed %d, step %d", seed, step).isEqualTo(there);
    }

    assertThat(tree(simulated)).isEqualTo(tree(real));
  }

  @Test
  void rareOperationsBehaveLikeTheRealFileSystem(@TempDir Path real) throws IOException {
    Path simulated = CrashFileSystem.create().getPath("/");

    assertThat(rareOperations(simulated)).isEqualTo(rareOperations(real));
  }

  private interface RareOperation {
    Object run(FileChannel channel) throws IOException;
  }

  private static Map<String, String> rareOperations(Path root) throws IOException {
    Map<String, RareOperation> operations = new LinkedHashMap<>();
    ByteBuffer readOnly = ByteBuffer.allocate(1).asReadOnlyBuffer();
    operations.put("read into a read-only buffer", channel -> channel.read(readOnly));
    operations.put("read at 0 into a read-only buffer", channel -> channel.read(readOnly, 0));
    operations.put(
        "scatter into a read-only buffer",
        channel -> channel.read(new ByteBuffer[] {ByteBuffer.allocate(1), readOnly}));
    operations.put(
        "transfer beyond the end",
        channel ->
            channel.transferFrom(
                    Channels.newChannel(new ByteArrayInputStream(new byte[] {1, 2})), 10, 2)
                + " "
                + channel.size());
    operations.put("size below a file", channel -> Files.size(root.resolve("file/below")));
    for (String name : List.of("a".repeat(255), "a".repeat(256), "\u00fc".repeat(128))) {
      Path path = root.resolve(name);
      operations.put("write " + name, channel -> Files.writeString(path, "text").equals(path));
      operations.put("size of " + name, channel -> Files.size(path));
      operations.put("delete " + name, channel -> Files.deleteIfExists(path));
      operations.put("make " + name, channel -> Files.createDirectory(path).equals(path));
      operations.put("find " + name, channel -> Files.exists(path));
    }
    Map<String, String> outcomes = new LinkedHashMap<>();
    Path file = Files.writeString(root.resolve("file"), "abc");
    try (FileChannel channel = FileChannel.open(file, READ, WRITE)) {
      for (Map.Entry<String, RareOperation> operation : operations.entrySet()) {
        String outcome;
        try {
          outcome = String.valueOf(operation.getValue().run(channel));
        } catch (IOException | RuntimeException e) {
          outcome = e.getClass().getSimpleName();
        }
        outcomes.put(operation.getKey(), outcome);
      }
    }
    return outcomes;
  }

  /** POSIX wants it elsewhere, and that is where other systems than Linux write it. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void appendsAtTheEndWhateverPositionItIsGiven(@TempDir Path real) throws IOException {
    Path simulated = CrashFileSystem.create().getPath("/");

    assertThat(afterAppendingAtTheStart(simulated)).isEqualTo(afterAppendingAtTheStart(real));
  }

  private static String afterAppendingAtTheStart(Path root) throws IOException {
    Path file = Files.writeString(root.resolve("file"), "abc");
    try (FileChannel channel = FileChannel.open(file, APPEND)) {
      int written = channel.write(ByteBuffer.wrap(new byte[] {'X', 'Y'}), 0);
      return written + " at " + channel.position() + ": " + Files.readString(file);
    }
  }

  private enum Step {
    CREATE_DIRECTORY,
    DELETE,
    MOVE,
    MOVE_AND_REPLACE,
    COPY,
    TRUNCATE,
    APPEND,
    READ,
    @Weight(2)
    WRITE
  }

  private static String outcome(Path root, SplittableRandom random) {
    Path path = root.resolve(NAMES[random.nextInt(NAMES.length)]);
    Path other = root.resolve(NAMES[random.nextInt(NAMES.length)]);
    Step step = Choices.sample(random, Step.class);
    int position = random.nextInt(10_000);
    byte fill = (byte) random.nextInt(1, 100);
    String operation = "%s %s %s: ".formatted(step, root.relativize(path), position);
    try {
      return operation + operate(step, path, other, position, fill);
    } catch (NoSuchFileException e) {
      // Which of two absent paths is named first, and how, differs between systems.
      boolean hasTwoPaths = step == Step.MOVE || step == Step.MOVE_AND_REPLACE || step == Step.COPY;
      return operation + (hasTwoPaths ? "FileSystemException" : "NoSuchFile");
    } catch (IOException e) {
      return operation + e.getClass().getSimpleName();
    }
  }

  private static Object operate(Step step, Path path, Path other, int position, byte fill)
      throws IOException {
    switch (step) {
      case CREATE_DIRECTORY -> Files.createDirectory(path);
      case DELETE -> Files.delete(path);
      case MOVE -> Files.move(path, other);
      case MOVE_AND_REPLACE -> Files.move(path, other, StandardCopyOption.REPLACE_EXISTING);
      case COPY -> Files.copy(path, other);
      case TRUNCATE -> {
        try (FileChannel channel = FileChannel.open(path, READ, WRITE)) {
          channel.position(position + 5).truncate(position);
          return channel.size() + " " + channel.position();
        }
      }
      case APPEND -> {
        try (FileChannel channel = FileChannel.open(path, CREATE, APPEND)) {
          channel.write(ByteBuffer.wrap(new byte[] {fill, fill}));
          return channel.position();
        }
      }
      case READ -> {
        ByteBuffer target = ByteBuffer.allocate(100);
        try (FileChannel channel = FileChannel.open(path, READ)) {
          return channel.read(target, position) + " " + target;
        }
      }
      case WRITE -> {
        try (FileChannel channel = FileChannel.open(path, CREATE, READ, WRITE)) {
          return channel.write(ByteBuffer.wrap(new byte[] {fill, fill, fill}), position)
              + " "
              + channel.size();
        }
      }
    }
    return "done";
  }

  private static TreeMap<String, String> tree(Path root) throws IOException {
    TreeMap<String, String> tree = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(root)) {
      for (Path path : (Iterable<Path>) paths::iterator) {
        String content =
            Files.isDirectory(path)
                ? "directory"
                : java.util.Arrays.toString(Files.readAllBytes(path));
        tree.put(root.relativize(path).toString(), content);
      }
    }
    return tree;
  }
}
