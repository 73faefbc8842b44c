package io.ashlar.sharding.transaction;

import static io.ashlar.sharding.transaction.TransferExampleTest.saga;
import static io.ashlar.sharding.transaction.TransferExampleTest.tcc;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.sharding.Databases;
import io.ashlar.sharding.Outage;
import io.ashlar.testkit.Tier;
import java.util.Map;
import java.util.TreeMap;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Kills the coordinator at each step of the transfers of the example tests. */
@Timeout(300)
@Tag("long")
class TransferRecoveryTest {
  @AutoClose private static final Bank BANK = new Bank();

  /** The coordinator dies before and after each round trip, and a second one recovers. */
  @ParameterizedTest
  @CsvSource({"saga, 100", "saga, 490", "tcc, 100", "tcc, 490", "2pc, 100", "2pc, 490"})
  void deathAtEachStepNeitherLosesNorCreatesMoney(String protocol, int westCents) throws Exception {
    Outage outage = new Outage();
    DataSource east = outage.wrap(BANK.east);
    DataSource west = outage.wrap(BANK.west);
    String unchanged = "100 " + westCents;
    Map<String, Integer> outcomes = new TreeMap<>();
    var dyingCoordinator = new TwoPhaseCommitExampleTest.Coordinator(east, east, west);
    var nextCoordinator =
        new TwoPhaseCommitExampleTest.Coordinator(BANK.east, BANK.east, BANK.west);
    Databases.update(
        BANK.east, "create table if not exists decision(id text primary key, verb text)");
    int stride = Tier.select(5, 1, 1);
    try (Saga dying =
            (protocol.equals("tcc") ? tcc(east, east, west) : saga(east, east, west))
                .withoutRecovery()
                .build();
        Saga successor =
            (protocol.equals("tcc")
                    ? tcc(BANK.east, BANK.east, BANK.west)
                    : saga(BANK.east, BANK.east, BANK.west))
                .withoutRecovery()
                .build()) {
      boolean died = true;
      for (int step = 0; died; step += stride) {
        BANK.reset(100, westCents);
        String id = westCents + "-" + step;
        outage.atStep(step);
        Throwable failure =
            catchThrowable(
                protocol.equals("2pc")
                    ? () -> dyingCoordinator.transfer(id)
                    : () -> dying.start(id, "30"));
        died = outage.hasHappened();
        outage.end();

        Databases.update(BANK.east, "update ashlar_sharding.saga set due = now()");
        successor.recover();
        nextCoordinator.finish();

        String decided = "select count(*) from decision where id = ? and verb = 'COMMIT'";
        boolean mustComplete =
            protocol.equals("2pc")
                ? Databases.value(BANK.east, decided, id).equals("1")
                : successor.status(id).isPresent();
        assertThat(mustComplete || failure != null)
            .as("an acknowledged transfer is stored")
            .isTrue();
        assertThat(BANK.balances())
            .as("step %s", step)
            .isEqualTo(mustComplete && westCents == 100 ? "70 130" : unchanged);
        assertThat(successor.listUnfinished(1)).isEmpty();
        assertThat(Databases.value(BANK.east, "select count(*) from pg_prepared_xacts"))
            .isEqualTo("0");
        outcomes.merge(BANK.balances(), died ? 1 : 0, Integer::sum);
      }
    }
    System.out.println(protocol + ", deaths by final balances: " + outcomes);
    assertThat(outcomes).hasSize(westCents == 100 ? 2 : 1);
  }
}
