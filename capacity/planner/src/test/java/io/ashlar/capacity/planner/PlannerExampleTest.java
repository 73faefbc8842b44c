package io.ashlar.capacity.planner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.ashlar.capacity.Percent;
import java.time.YearMonth;
import org.junit.jupiter.api.Test;

/** The most common uses of a model. */
class PlannerExampleTest {

  @Test
  void computesAModelChangesAnInputAndFindsAMistake() {
    CapacityModel model =
        CapacityModel.parse(
            "shop.yaml",
            """
            inputs:
              daily_users: 1 M users
              requests: 20 requests/user/day
              peak_factor: 3
              zones: 3
            results:
              load: daily_users * requests in requests/s
              peak_load: load * peak_factor
              app_servers: servers(peak_load, 100 requests/s/server, 70 %)
            """);

    CapacityModel larger = model.with("daily_users", "5 M");

    assertThat(larger.value("peak_load")).hasToString("3,472.2 requests/s");
    assertThat(model.warnings()).singleElement().asString().contains("no result uses zones");
  }

  @Test
  void forecastsWhenADiskIsFullFromUncertainInputs() {
    CapacityModel model =
        CapacityModel.parse(
            "photos.yaml",
            """
            start: 2027-01
            inputs:
              uploads: {value: 1 M photos/day, growth: 50 %/year}
              photo_size: 150 KB to 300 KB
            results:
              written: uploads * photo_size in GB/day
              stored: accumulated(written) in TB
            limits:
              stored: 100 TB
            """);

    ModelRange written = model.range("written");
    LimitForecast disk = model.limits().get(0);

    assertThat(written.median()).isCloseTo(212, within(3.0)); // GB/day
    assertThat(written.high()).isCloseTo(300, within(5.0));
    assertThat(disk.date(Percent.of(50))).contains(YearMonth.of(2028, 1));
    assertThat(model.sensitivity("stored").get(0).input()).isEqualTo("photo_size");
  }
}
