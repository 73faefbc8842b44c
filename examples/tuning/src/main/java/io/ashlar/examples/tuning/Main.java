package io.ashlar.examples.tuning;

import io.ashlar.testkit.postgres.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/** The command {@code start}. */
public final class Main {
  private static final int CUSTOMERS = 20_000;
  private static final Lab.Plan PLAN =
      new Lab.Plan(1_000, 32, 3, Duration.ofSeconds(1), Duration.ofSeconds(4));

  private Main() {}

  public static void main(String[] arguments)
      throws IOException, SQLException, InterruptedException {
    if (!String.join(" ", arguments).matches("[0-6]?")) {
      System.err.println(
          "Usage: start         measures all steps\n       start STEP    serves one step, from 0 to 6");
      System.exit(2);
    }
    System.out.println("starting PostgreSQL with a million purchases");
    try (PostgresServer postgres = PostgresServer.start("shared_buffers=256MB", "fsync=on");
        Database database = new Database(postgres.jdbcUrl(), CUSTOMERS)) {
      if (arguments.length == 0) {
        Path report = Path.of(System.getProperty("tuning.report", "report"));
        System.out.println(
            new Lab(database, Wrk.isInstalled() ? new Wrk() : new Threads(), PLAN, report)
                .run(System.out::println));
        System.out.println("The flame graphs are in " + report);
        return;
      }
      try (HistoryService service =
          new HistoryService(
              List.of(Step.values()).get(Integer.parseInt(arguments[0])), database)) {
        System.out.println(
            "Service:  "
                + service.url()
                + "7\nProcess:  "
                + ProcessHandle.current().pid()
                + "\nDatabase: "
                + postgres.jdbcUrl());
        Thread.currentThread().join();
      }
    }
  }
}
