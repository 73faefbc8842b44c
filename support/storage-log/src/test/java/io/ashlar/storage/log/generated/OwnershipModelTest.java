package io.ashlar.storage.log.generated;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.storage.log.LogOptions;
import io.ashlar.storage.log.RecoveryMode;
import io.ashlar.storage.log.StorageException;
import io.ashlar.storage.log.WriteAheadLog;
import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Two owners in this process and one in another open and close one log in a random order. */
@Tag("long")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows does not read locked files")
@Tag("generated")
class OwnershipModelTest {
  private static final int NOBODY = -1;
  private static final int CHILD = 2;

  static final class Owner {
    private WriteAheadLog log;

    public static void main(String[] arguments) {
      PrintStream replies = System.out;
      System.setOut(System.err);
      Owner owner = new Owner();
      Scanner lines = new Scanner(System.in, UTF_8);
      while (lines.hasNextLine()) {
        replies.println(owner.toggle(Path.of(lines.nextLine())));
      }
    }

    /** Closes the log if this owner has it, and otherwise tries to open it. */
    String toggle(Path directory) {
      if (log != null) {
        log.sync(log.append(new byte[1]));
        log.close();
        log = null;
        return "closed";
      }
      try {
        log = WriteAheadLog.open(directory, LogOptions.synced(), (bytes, offset, length) -> {});
        return "opened";
      } catch (StorageException e) {
        return e.getMessage().contains("is open in") ? "rejected" : e.toString();
      }
    }
  }

  @Seeds(1)
  void admitsOneOwnerAtATime(SeededRandom random, @TempDir Path folder) throws IOException {
    // The address of a socket has a limit of about 100 bytes.
    for (String name : List.of("short", "long".repeat(30))) {
      Path directory = Files.createDirectory(folder.resolve(name));
      Path link = Files.createSymbolicLink(folder.resolve(name + "-link"), directory);
      try (ChildJvm child =
          ChildJvm.builder(Owner.class).jvmArguments("-XX:TieredStopAtLevel=1").start()) {
        takeTurns(List.of(directory, link, directory.resolve(".")), child, random);
        assertThat(toggle(child, directory)).isEqualTo("opened");
        child.kill();
      }
      Owner heir = new Owner();
      assertThat(heir.toggle(directory)).as("after a kill").isEqualTo("opened");
      heir.toggle(directory);
    }
  }

  private static void takeTurns(List<Path> names, ChildJvm child, SeededRandom random)
      throws IOException {
    Owner[] local = {new Owner(), new Owner()};
    int holder = NOBODY;
    for (int step = 0; step < 80 || holder != NOBODY; step++) {
      Path directory = names.get(random.nextInt(names.size()));
      int actor = random.nextInt(3);
      assertThat(actor == CHILD ? toggle(child, directory) : local[actor].toggle(directory))
          .as("step %s of owner %s", step, actor)
          .isEqualTo(holder == NOBODY ? "opened" : holder == actor ? "closed" : "rejected");
      holder = holder == NOBODY ? actor : holder == actor ? NOBODY : holder;
      if (random.nextInt(4) == 0) {
        Files.readAllBytes(directory.resolve("LOCK")); // This releases a POSIX lock.
      }
      if (holder == NOBODY && random.nextInt(3) == 0) {
        replayWhileOthersTryToOpen(directory, local[0], child);
      } else if (holder != NOBODY && random.nextInt(4) == 0) {
        assertThatThrownBy(() ->
                WriteAheadLog.replay(
                    directory,
                    0,
                    RecoveryMode.POINT_IN_TIME,
                    (position, bytes, offset, length) -> {}))
            .hasMessageContaining("is open in");
      }
    }
  }

  /** Only the file lock protects a replay, so a rejection in this process must not release it. */
  private static void replayWhileOthersTryToOpen(Path directory, Owner local, ChildJvm child) {
    List<String> replies = new ArrayList<>();
    WriteAheadLog.replay(
        directory,
        0,
        RecoveryMode.POINT_IN_TIME,
        (position, bytes, offset, length) -> {
          if (replies.isEmpty()) {
            replies.add(local.toggle(directory));
            replies.add(toggle(child, directory));
          }
        });
    assertThat(replies).containsExactly("rejected", "rejected");
  }

  private static String toggle(ChildJvm child, Path directory) {
    int replies = child.acknowledged().size();
    child.send(directory.toString());
    return child.awaitAcknowledged(replies + 1).get(replies);
  }
}
