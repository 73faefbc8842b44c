package io.ashlar.conventions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;

/** The tables, functions and rows of a PostgreSQL database as SQL, for a {@link FormatSample}. */
public final class PostgresDump {
  private PostgresDump() {}

  /** Writes a database to a file. Needs a {@code pg_dump} of the server's version on the path. */
  public static void write(String jdbcUrl, Path file) throws IOException, InterruptedException {
    String database = jdbcUrl.substring("jdbc:".length());
    Process process =
        new ProcessBuilder("pg_dump", "--no-owner", "--rows-per-insert=2000", database)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String script = new String(process.getInputStream().readAllBytes(), UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException("pg_dump has failed with the exit code " + process.exitValue());
    }
    // A line that begins with a backslash is a command of psql, which the server would reject.
    Files.writeString(
        file, script.lines().filter(line -> !line.startsWith("\\")).collect(joining("\n")));
  }

  /** Fills an empty database from a file. Needs only the JDBC driver. */
  public static void restore(Path file, String jdbcUrl) throws IOException, SQLException {
    try (Connection connection = DriverManager.getConnection(jdbcUrl);
        Statement statement = connection.createStatement()) {
      statement.setEscapeProcessing(false);
      statement.execute(Files.readString(file));
    }
  }
}
