package io.ashlar.examples.course.homework;

import static io.ashlar.examples.course.homework.QuorumCluster.settings;
import static io.ashlar.examples.course.homework.quorum.Settings.Conflicts.LAST_WRITE_WINS;

import io.ashlar.examples.course.homework.QuorumClient.Call;
import io.ashlar.examples.course.homework.QuorumCluster.Phase;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * The end of the quorum lab, which shows that overlapping quorums are not linearizable. The lab
 * neither demands nor forbids linearizability, so this test only prints what it sees.
 */
@DisplayName("The experiment with a slow write")
class QuorumStaleReadTest {
  private static final int SLOW_MILLIS = 300;

  @Test
  void secondGetCanReturnAnOlderValueThanTheFirst() {
    QuorumCluster.run(
        Phase.READ_REPAIR, settings(3, 2, 2, LAST_WRITE_WINS), 1, QuorumStaleReadTest::run);
  }

  private static void run(QuorumCluster cluster) {
    QuorumHost early = cluster.replicas("x").get(0);
    QuorumHost middle = cluster.replicas("x").get(1);
    QuorumHost late = cluster.replicas("x").get(2);
    QuorumHost annsNode = cluster.outsiders("x").get(0);
    QuorumHost bobsNode = cluster.outsiders("x").get(1);
    QuorumHost cemsNode = cluster.outsiders("x").get(2);
    QuorumClient ann = cluster.client("ann");
    ann.put(annsNode, "x", "old");
    cluster.runFor((int) (100 - cluster.millis()));

    // Ann's write reaches one replica long before the others.
    cluster.delay(annsNode, middle, SLOW_MILLIS);
    cluster.delay(annsNode, late, SLOW_MILLIS);
    Call put = ann.startPut(annsNode, "x", "new");
    cluster.runFor(20);

    // Bob's quorum includes that replica. The repair of the other one is slow too.
    cluster.delay(bobsNode, late, SLOW_MILLIS);
    Call first = cluster.client("bob").startGet(bobsNode, "x");
    cluster.runFor(1);
    cluster.delay(bobsNode, middle, SLOW_MILLIS);
    cluster.await(first);

    // Cem begins after Bob's get has ended, with a quorum of the other two replicas.
    cluster.delay(cemsNode, early, SLOW_MILLIS);
    Call second = cluster.client("cem").startGet(cemsNode, "x");
    cluster.await(second);
    cluster.await(put);

    System.out.println("With N=3, R=2 and W=2, a slow put replaces the value old:");
    print(put, "ann puts new");
    print(first, "bob gets " + first.values);
    print(second, "cem gets " + second.values);
    System.out.println(
        first.values.contains("new") && second.values.contains("old")
            ? "The second get began after the first had ended, so this is not linearizable."
            : "Your store avoids the stale read of this schedule, as a get that awaits its repair does.");
  }

  private static void print(Call call, String outcome) {
    System.out.println("  from " + call.startMillis + " to " + call.endMillis + " ms: " + outcome);
  }
}
