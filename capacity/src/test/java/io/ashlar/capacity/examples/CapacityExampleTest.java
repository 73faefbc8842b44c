package io.ashlar.capacity.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.ashlar.capacity.DataRate;
import io.ashlar.capacity.DataSize;
import io.ashlar.capacity.DataUnit;
import io.ashlar.capacity.Fleet;
import io.ashlar.capacity.Money;
import io.ashlar.capacity.Percent;
import io.ashlar.capacity.Rate;
import io.ashlar.capacity.Storage;
import io.ashlar.capacity.Traffic;
import io.ashlar.capacity.queueing.MultiServerQueue;
import io.ashlar.capacity.queueing.QueueModel;
import io.ashlar.capacity.queueing.ServiceLevel;
import io.ashlar.capacity.reliability.Availability;
import io.ashlar.capacity.reliability.ErrorBudget;
import io.ashlar.capacity.scalability.LoadPoint;
import io.ashlar.capacity.scalability.ScalabilityAnalysis;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The most common uses of the module. */
class CapacityExampleTest {
  /** Twitter with 200 million daily users, who each read 100 times and post twice a day. */
  @Test
  void estimatesTwitter() {
    // snippet: traffic
    Rate reads = Traffic.average(200e6, 100); // daily users, requests a day
    Rate peakReads = reads.times(3);
    Rate writes = Traffic.average(200e6, 2);

    assertThat(reads).hasToString("231,481/s");
    assertThat(peakReads).hasToString("694,444/s");
    assertThat(writes).hasToString("4,629.6/s");
    // end

    // snippet: storage
    DataSize text = DataSize.of(500, DataUnit.BYTE);
    DataSize image = DataSize.kilobytes(200);
    DataRate ingress = writes.times(text.plus(image.times(0.2))); // One post in five has an image.
    DataRate egress = ingress.times(100); // Each post is read a hundred times.
    Duration kept = Duration.ofDays(5 * 365);
    DataSize data = Storage.needed(ingress, kept, 1);
    DataSize withCopies = Storage.needed(ingress, kept, 3);

    assertThat(ingress.times(Duration.ofDays(1))).hasToString("16.2 TB");
    assertThat(data).hasToString("29.565 PB");
    assertThat(withCopies).hasToString("88.695 PB");
    assertThat(ingress).hasToString("1.5 Gbps");
    assertThat(egress).hasToString("150 Gbps");
    // end

    // snippet: servers
    long appServers = Fleet.servers(peakReads, Rate.perSecond(1_000), Percent.of(70));
    long replicas = Fleet.databaseReplicas(peakReads, Percent.of(0), Rate.perSecond(5_000));
    long primaries = Fleet.databasePrimaries(writes.times(3), Rate.perSecond(1_500));
    DataSize hotData = data.times(0.2);
    long cacheNodes = Fleet.cacheNodes(hotData, Percent.of(20), DataSize.gigabytes(256));

    assertThat(List.of(appServers, replicas, primaries, cacheNodes))
        .containsExactly(993L, 139L, 10L, 4_620L);
    // end

    // snippet: storage-servers
    long byStorage = Fleet.servers(withCopies, DataSize.terabytes(200), Percent.of(80));
    long byBandwidth = Fleet.servers(egress.times(3), DataRate.ofBitsPerSecond(10e9));

    assertThat(byStorage).isEqualTo(555);
    assertThat(byBandwidth).isEqualTo(45);
    // end

    // snippet: cost
    Money machines = // Made-up prices for an hour. A month has 730 hours.
        Money.of("0.43", "USD")
            .times((double) appServers)
            .plus(Money.of("1.30", "USD").times((double) (replicas + primaries)))
            .plus(Money.of("1.20", "USD").times((double) cacheNodes))
            .times(730);
    // The store fills up steadily, so it holds half of the final amount on average.
    Money disks = Money.of("0.021", "USD").times(withCopies.in(DataUnit.GIGABYTE) / 2);
    DataSize sent = egress.times(Duration.ofHours(730));
    Money network = Money.of("0.05", "USD").times(sent.in(DataUnit.GIGABYTE));

    assertThat(machines.plus(disks).plus(network)).hasToString("USD 7,895,271.20"); // a month
    // end
  }

  @Test
  void estimatesServersFromDailyUsers() {
    Rate peak = Traffic.peak(1_000_000, 20, 3); // users, requests a day, peak over average

    long servers = Fleet.servers(peak, Rate.perSecond(100), Percent.of(70));

    assertThat(peak).hasToString("694.44/s");
    assertThat(servers).isEqualTo(10);
    assertThat(Fleet.withSpareZone(servers, 3)).isEqualTo(15);
  }

  @Test
  void sizesAThreadPoolForALatencyObjective() {
    // snippet: pool
    Rate arrivals = Rate.perSecond(900);
    Duration serviceTime = Duration.ofMillis(10);
    ServiceLevel objective = ServiceLevel.ofResponse(Percent.of(99), Duration.ofMillis(50));

    int threads = MultiServerQueue.serversFor(arrivals, serviceTime, objective);

    assertThat(threads).isEqualTo(11); // Nine are busy on average.
    assertThat(QueueModel.mmc(arrivals, serviceTime, threads).meanWait())
        .isLessThan(Duration.ofMillis(3));
    // end
  }

  @Test
  void findsThePeakOfALoadTest() {
    // snippet: load-test
    ScalabilityAnalysis analysis =
        ScalabilityAnalysis.of(
            List.of(
                new LoadPoint(1, 1_000), // connections, requests a second
                new LoadPoint(4, 3_630),
                new LoadPoint(8, 6_320),
                new LoadPoint(16, 9_470),
                new LoadPoint(32, 10_950),
                new LoadPoint(64, 9_250),
                new LoadPoint(128, 6_080)));

    assertThat(analysis.best().peakLoad().orElseThrow()).isCloseTo(31, within(1.0));
    assertThat(analysis.best().throughput(100)).isCloseTo(7_200, within(50.0));
    assertThat(analysis.warnings()).isEmpty();
    // end
  }

  @Test
  void findsTheAvailabilityOfAQuorumAndItsErrorBudget() {
    // snippet: availability
    Availability node = Availability.ofPercent(99);
    Availability zone = Availability.ofPercent(99.99);
    Availability quorum = Availability.atLeast(2, 3, node, zone);
    ErrorBudget budget = new ErrorBudget(Availability.ofPercent(99.9), Duration.ofDays(30));

    assertThat(quorum).hasToString("99.9602 %");
    assertThat(budget.allowed().toMinutes()).isEqualTo(43);
    // end
  }
}
