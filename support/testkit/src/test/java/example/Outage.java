package example;

// snippet: outage-program
import io.ashlar.testkit.files.CrashFileSystem;
import io.ashlar.testkit.files.CrashPolicy;
import io.ashlar.testkit.random.SeededRandom;
import java.io.IOException;
import java.nio.file.Files;

class Outage {
  public static void main(String[] arguments) throws IOException {
    CrashFileSystem disk = CrashFileSystem.create();
    Files.writeString(disk.getPath("/synced"), "hello");
    disk.sync();
    Files.writeString(disk.getPath("/unsynced"), "hello");

    CrashFileSystem image = disk.crash(CrashPolicy.LOSE_UNSYNCED, SeededRandom.of(42));
    System.out.println(Files.exists(image.getPath("/synced"))); // true
    System.out.println(Files.exists(image.getPath("/unsynced"))); // false
  }
}
// end
