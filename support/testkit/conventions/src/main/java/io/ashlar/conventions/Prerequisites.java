package io.ashlar.conventions;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Provides things that not every machine has, and skips the calling test if one is missing. The
 * methods try instead of asking for the operating system's name, because a setting can add them.
 */
public final class Prerequisites {
  private Prerequisites() {}

  /**
   * Returns the address 127.0.0.2 with the name localhost. Skips the test if 127.0.0.1 is the only
   * loopback address, as it is on macOS by default.
   */
  public static InetAddress secondLoopbackAddress() throws IOException {
    InetAddress address = InetAddress.getByAddress("localhost", new byte[] {127, 0, 0, 2});
    try {
      new ServerSocket(0, 1, address).close();
      return address;
    } catch (BindException e) {
      return abort("needs the loopback address 127.0.0.2");
    }
  }

  /**
   * Creates a symbolic link and returns its path. Skips the test if the file system has no links,
   * or if the user lacks the privilege that Windows requires for them.
   */
  public static Path createSymbolicLink(Path link, Path target) throws IOException {
    try {
      Files.createSymbolicLink(link, target);
    } catch (FileAlreadyExistsException | NoSuchFileException mistakeOfTheTest) {
      throw mistakeOfTheTest;
    } catch (FileSystemException | UnsupportedOperationException e) {
      return abort("needs symbolic links: " + e.getMessage());
    }
    // A system can also report success without creating a link.
    return Files.isSymbolicLink(link) ? link : abort("needs symbolic links");
  }
}
