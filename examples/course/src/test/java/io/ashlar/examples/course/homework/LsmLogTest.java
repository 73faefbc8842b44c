package io.ashlar.examples.course.homework;

import static io.ashlar.examples.course.homework.LsmStep.RESTART;
import static io.ashlar.examples.course.homework.LsmStep.delete;
import static io.ashlar.examples.course.homework.LsmStep.put;
import static io.ashlar.examples.course.homework.LsmWorkloads.keys;
import static io.ashlar.examples.course.homework.LsmWorkloads.puts;
import static io.ashlar.examples.course.homework.LsmWorkloads.randomSteps;
import static io.ashlar.examples.course.homework.LsmWorkloads.unusualTexts;

import io.ashlar.examples.course.homework.LsmRun.Phase;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;

/** Phase 1 of the LSM lab. The memtable never fills up. */
@TestMethodOrder(OrderAnnotation.class)
@ExtendWith(StopAtFirstFailure.class)
@DisplayName("Phase 1 (memtable and log)")
class LsmLogTest {
  private final LsmRun run = LsmRun.start(Phase.LOG);

  @Test
  @Order(1)
  void writesSurviveARestart() {
    run.check(put("a", "1"), put("b", "2"), RESTART, put("a", "3"), delete("b"), RESTART);
    run.check(delete("c"), put("b", "4"), RESTART, RESTART);
  }

  @Test
  @Order(2)
  void anyTextSurvivesARestart() {
    run.check(unusualTexts());
    run.check(RESTART);
  }

  @Test
  @Order(3)
  void writesSurviveAPowerLoss() {
    LsmPowerLoss.checkFirstOpening(Phase.LOG);
    LsmPowerLoss.check(run, put("a", "1"), put("b", "2"), put("a", "3"), delete("b"), RESTART);
    LsmPowerLoss.check(run, randomSteps(Phase.LOG, 20, 1));
  }

  @Test
  @Order(4)
  void writeOnlyAppends() {
    List<String> keys = keys(500, 1);
    long written = run.disk.bytesWrittenBy(() -> run.perform(puts(keys, 1)));

    run.requireAtMost(
        "On average, a small put wrote",
        written / keys.size(),
        8_192,
        "Append one record for each write, instead of storing the whole memtable.");
    run.check(RESTART);
  }
}
