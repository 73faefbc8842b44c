package io.ashlar.storage.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.testkit.process.ChildJvm;
import io.ashlar.testkit.random.SeededRandom;
import io.ashlar.testkit.random.Seeds;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Scanner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Two owners in this process and one in another open and close one log in a random order. */
@Tag("ci")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows does not read locked files")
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
  void admitsOneOwnerAtATime(SeededRandom random, @TempDir Path directory) throws IOException {
    Owner[] local = {new Owner(), new Owner()};
    int holder = NOBODY;
    try (ChildJvm child =
        ChildJvm.builder(Owner.class).jvmArguments("-XX:TieredStopAtLevel=1").start()) {
      for (int step = 0; step < 120 || holder != NOBODY; step++) {
        int actor = random.nextInt(3);
        String reply;
        if (actor == CHILD) {
          int replies = child.acknowledged().size();
          child.send(directory.toString());
          reply = child.awaitAcknowledged(replies + 1).get(replies);
        } else {
          reply = local[actor].toggle(directory);
        }
        assertThat(reply)
            .as("step %s of owner %s", step, actor)
            .isEqualTo(holder == NOBODY ? "opened" : holder == actor ? "closed" : "rejected");
        holder = holder == NOBODY ? actor : holder == actor ? NOBODY : holder;
        if (random.nextInt(4) == 0) {
          Files.readAllBytes(directory.resolve("LOCK")); // This releases a POSIX lock.
        }
      }
    }
  }
}
