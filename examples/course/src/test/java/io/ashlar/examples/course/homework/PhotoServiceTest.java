package io.ashlar.examples.course.homework;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PhotoServiceTest {
  private final PhotoService small = new PhotoService(864_000);
  private final PhotoService large = new PhotoService(10_000_000);

  @Test
  void plansForThePeak() {
    assertThat(small.peakViews())
        .as("864,000 users view 500 photos a second on average, and the peak is three times that")
        .hasToString("1,500/s");
    assertThat(large.peakViews()).as("The views grow with the users").hasToString("17,361/s");
  }

  @Test
  void sendsOnePhotoForEachView() {
    assertThat(small.peakBandwidth())
        .as("1,500 photos of 500 kB each second, and a byte has eight bits")
        .hasToString("6 Gbps");
  }

  @Test
  void survivesTheLossOfAZone() {
    assertThat(large.servers())
        .as("The peak needs 25 servers at 70 percent, and any two zones must have that many")
        .isEqualTo(39);
    assertThat(small.servers()).as("Two zones must have at least three servers").isEqualTo(6);
  }

  @Test
  void storesTheAverageUploadsThreeTimes() {
    assertThat(large.storage(Duration.ofDays(365)))
        .as("The users upload 1 TB a day. Storage follows the average and not the peak")
        .hasToString("1.095 PB");
  }

  @Test
  void bandwidthAndStorageFollowTheirInputs() {
    assertThat(new PhotoService(1_728_000).peakBandwidth())
        .as("Twice the users need twice the bandwidth")
        .hasToString("12 Gbps");
    assertThat(new PhotoService(1_000_000).storage(Duration.ofDays(10)))
        .as("A million users upload 100 GB a day, which is kept for ten days")
        .hasToString("3 TB");
  }
}
