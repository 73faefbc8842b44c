package io.ashlar.examples.course.homework;

import static io.ashlar.examples.course.homework.LsmStep.COMPACT;
import static io.ashlar.examples.course.homework.LsmStep.FLUSH;
import static io.ashlar.examples.course.homework.LsmStep.RESTART;
import static io.ashlar.examples.course.homework.LsmStep.delete;
import static io.ashlar.examples.course.homework.LsmStep.put;

import io.ashlar.examples.course.homework.LsmOutages.Moment;
import io.ashlar.examples.course.homework.LsmOutages.Outage;
import io.ashlar.examples.course.homework.LsmRun.Phase;
import io.ashlar.testkit.files.CrashPolicy;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Cuts the power at every file operation of one step. From each disk that this leaves, the store
 * must recover, survive a second power loss during that recovery, and go on working.
 */
final class LsmPowerLoss {
  /** Further work, which trips over whatever a recovery has left behind. */
  private static final List<LsmStep> AFTERMATH =
      List.of(put("a", "later"), RESTART, delete("b"), FLUSH, RESTART, COMPACT, RESTART);

  /** The files after an outage, and whether the interrupted write may be missing from them. */
  private record Outcome(Map<String, ByteBuffer> files, boolean isAcknowledged) {}

  private final LsmRun run;
  private final LsmStep step;
  private final String oldValue;

  /** Most outages leave the same files as an earlier one, and need no second check. */
  private final Set<Outcome> checked = new HashSet<>();

  private LsmPowerLoss(LsmRun run, LsmStep step) {
    this.run = run;
    this.step = step;
    oldValue = step.key() == null ? null : run.expected(step.key());
  }

  static void check(LsmRun run, LsmStep... steps) {
    check(run, List.of(steps));
  }

  static void check(LsmRun run, List<LsmStep> steps) {
    for (LsmStep step : steps) {
      new LsmPowerLoss(run, step).checkOutages(step, () -> run.perform(step));
    }
  }

  /** Cuts the power while a new store creates its files. */
  static void checkFirstOpening(Phase phase) {
    LsmRun run = new LsmRun(phase, LsmRun.UNLIMITED, LsmDisk.withEmptyDirectory());
    new LsmPowerLoss(run, RESTART).checkOutages("the first opening", run::open);
  }

  private void checkOutages(Object name, Runnable work) {
    List<Outage> outages = LsmOutages.during(run.disk, work);
    run.compare();
    for (Outage outage : outages) {
      boolean isAcknowledged = outage.moment() == Moment.AFTER_RETURNING;
      if (checked.add(new Outcome(outage.disk().content(), isAcknowledged))) {
        checkRecovery(continueAfter(run, name, outage), outage, isAcknowledged);
      }
    }
  }

  private void checkRecovery(LsmRun recovered, Outage outage, boolean isAcknowledged) {
    LsmRun beforeRecovery = recovered.continueOn(recovered.disk);
    List<Outage> secondOutages = List.of();
    // A second outage after every first one would take minutes, and find little more.
    if (outage.policy() == CrashPolicy.PROCESS_KILL
        && outage.moment() != Moment.WHILE_WRITING_A_FILE) {
      secondOutages = LsmOutages.during(recovered.disk, recovered::open);
    } else {
      recovered.open();
    }
    compare(recovered, isAcknowledged);

    Set<Map<String, ByteBuffer>> seen = new HashSet<>();
    for (Outage second : secondOutages) {
      if (seen.add(second.disk().content())) {
        LsmRun again = continueAfter(beforeRecovery, "the recovery", second);
        again.open();
        compare(again, isAcknowledged);
      }
    }

    recovered.powerLossAdvice = LsmAdvice.LEFTOVERS;
    recovered.check(
        AFTERMATH.stream().filter(next -> run.phase.includes(next.kind().firstPhase)).toList());
  }

  private static LsmRun continueAfter(LsmRun interrupted, Object name, Outage outage) {
    LsmRun next = interrupted.continueOn(outage.disk());
    next.history.add(outage.describe(name));
    next.history.add("open the store");
    next.powerLossAdvice = LsmAdvice.forPowerLoss(interrupted.lastKind(), outage.policy());
    return next;
  }

  /** An interrupted write may be present or absent. Whichever it is, it must then stay so. */
  private void compare(LsmRun recovered, boolean isAcknowledged) {
    if (!isAcknowledged
        && step.key() != null
        && Objects.equals(recovered.get(step.key()), oldValue)) {
      recovered.expect(step.key(), oldValue);
    }
    recovered.compare();
  }
}
