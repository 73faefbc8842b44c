package io.ashlar.examples.tuning;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.ObjectName;

/** The log that {@code -Xlog:gc} writes, switched on while the JVM runs. */
final class GcLog implements AutoCloseable {
  private static final Pattern SIZES = Pattern.compile("(\\d+)M->(\\d+)M");

  private final Path file;

  GcLog(Path file) throws IOException {
    this.file = file.toAbsolutePath();
    Files.deleteIfExists(file);
    configure("gc");
  }

  private void configure(String what) throws IOException {
    String[] options = {"output=\"file=" + file + "\"", "what=" + what, "decorators=uptime"};
    try {
      ManagementFactory.getPlatformMBeanServer()
          .invoke(
              new ObjectName("com.sun.management:type=DiagnosticCommand"),
              "vmLog",
              new Object[] {options},
              new String[] {String[].class.getName()});
    } catch (JMException e) {
      throw new IOException("cannot configure the GC log", e);
    }
  }

  List<String> lines() throws IOException {
    return Files.readAllLines(file);
  }

  /** Returns the bytes that collections have freed, which is about what was allocated. */
  static long freedBytes(List<String> lines) {
    return SIZES
        .matcher(String.join("\n", lines))
        .results()
        .mapToLong(sizes -> (Long.parseLong(sizes.group(1)) - Long.parseLong(sizes.group(2))) << 20)
        .sum();
  }

  @Override
  public void close() throws IOException {
    configure("all=off");
  }
}
