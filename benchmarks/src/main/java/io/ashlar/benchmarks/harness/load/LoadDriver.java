package io.ashlar.benchmarks.harness.load;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.benchmarks.harness.MeasurementException;
import io.ashlar.benchmarks.harness.Session;
import io.ashlar.benchmarks.harness.load.generator.GeneratorRequest.Task;
import io.ashlar.benchmarks.harness.load.generator.LoadStage;
import java.time.Duration;

/** Runs a load against one server and returns the generator's report. */
@FunctionalInterface
public interface LoadDriver {

  /**
   * Runs one task from start to end.
   *
   * @param bound highest 99th percentile with which a server passes a step of a ladder
   * @param limit longest time that the generator may take
   * @return the generator's report
   * @throws MeasurementException if the server or the generator fails
   * @throws InterruptedException if the run is being stopped; no process is left running
   */
  JsonNode run(
      Task task,
      LoadContender contender,
      Session session,
      LoadStage stage,
      Duration bound,
      Duration limit)
      throws InterruptedException;

  /**
   * Returns the driver for real runs, with a new server process and a new generator process for
   * each task.
   */
  static LoadDriver ofProcesses(Readiness readiness) {
    Duration readyLimit = Duration.ofSeconds(30);
    return (task, contender, session, stage, bound, limit) -> {
      try (ServerProcess server =
          ServerProcess.start(contender.server(), session, readiness, readyLimit)) {
        return new GeneratorProcess(session, contender, server).run(task, stage, bound, limit);
      }
    };
  }
}
