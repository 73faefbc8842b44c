package io.ashlar.capacity.cost;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.within;

import io.ashlar.capacity.InputFileException;
import io.ashlar.capacity.Money;
import io.ashlar.capacity.model.CapacityModel;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PriceBookTest {
  private static final String LABEL = ", date: 2026-12-01, region: r, source: s}\n";
  private static final String TIERS =
      "[{up_to: 50 TiB, price: 0.023 USD/GiB/month}, {price: 0.022 USD/GiB/month}]";

  /** Red when the price of the highest tier reached is applied to all: 1,163.80. */
  @Test
  void billsEachPartOfAQuantityAtThePriceOfItsTier() {
    Price graduated = book("graduated: " + TIERS).price("item");
    Price volume = book("volume: " + TIERS).price("item");
    BigDecimal used = new BigDecimal(52_900);

    assertThat(graduated.monthly(used)).hasToString("USD 1,215.00");
    assertThat(volume.monthly(used)).hasToString("USD 1,163.80");
    assertThat(graduated.monthly(new BigDecimal(51_200))).hasToString("USD 1,177.60");
    assertThat(graduated.monthly(BigDecimal.ONE)).isEqualTo(volume.monthly(BigDecimal.ONE));
    assertThat(graduated.isGraduated()).isTrue();
    assertThat(graduated.unit()).isEqualTo("GiB");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> graduated.monthly(new BigDecimal(-1)))
        .withMessageContaining("quantity=-1");
  }

  /** The bill of a serverless function, with the prices as its price list states them. */
  @Test
  void billsGigabyteSecondsAndCallsAboveAFreeTier(@TempDir Path folder) throws IOException {
    Path prices =
        Files.writeString(
            folder.resolve("prices.yaml"),
            "month: 730 h\nprices:\n"
                + ("  compute: {on_demand: 0.00001667 USD per GB-second, free: '400,000 GB-seconds'"
                    + LABEL)
                + ("  calls: {on_demand: 0.20 USD per million calls, free: 1 million calls"
                    + LABEL));
    String model =
        """
        prices: prices.yaml
        inputs: {rate: 3 million calls/month, duration: 1 s, memory: 0.5 GB}
        costs:
          compute_cost: bill(compute, rate * duration * memory)
          call_cost: bill(calls, rate)
        """;

    PriceBook book = PriceBook.load(prices);
    Money exact =
        book.price("compute")
            .monthly(new BigDecimal(1_500_000))
            .plus(book.price("calls").monthly(new BigDecimal(3_000_000)));

    assertThat(exact.amount()).isEqualByComparingTo("18.737");
    assertThat(book.price("calls"))
        .hasToString("calls: 0.20 USD per million calls, 1 million calls free");
    assertThat(
            CapacityModel.load(Files.writeString(folder.resolve("m.yaml"), model))
                .value("monthly_cost"))
        .hasToString("18.74 USD/month");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "5,000 USD/month                   | 8       | 40000",
        "0.005 USD per 1,000 requests      | 2000000 | 10",
        "0.005 USD/1k requests             | 2000000 | 10",
        "15 USD per million tokens         | 200000  | 3",
        "0.023 USD / GB / month            | 1000    | 23",
        "0.023 USD per GB-month            | 1000    | 23",
        "0.04 USD per vCPU per hr          | 4       | 116.8",
        "0.065 USD/IOPS/month              | 1000    | 65",
        "3600 USD per 3 years              | 1       | 100"
      })
  void readsPricesAsPriceListsStateThem(String price, BigDecimal quantity, BigDecimal monthly) {
    Money bill = book("on_demand: '" + price + "'").price("item").monthly(quantity);

    assertThat(bill.rounded().amount()).isEqualByComparingTo(monthly);
  }

  @Test
  void includesTheLimitOfAVolumeTier() {
    assertThat(book("volume: " + TIERS).price("item").monthly(new BigDecimal(51_200)))
        .hasToString("USD 1,177.60");
  }

  @Test
  void distinguishesOnDemandFromReservedPrices() {
    PriceBook book = book("on_demand: 0.50 USD/h, reserved: 0.30 USD/h");

    assertThat(book.price("item").monthly(BigDecimal.TEN)).hasToString("USD 3,650.00");
    assertThat(book.price("item.reserved").monthly(BigDecimal.TEN)).hasToString("USD 2,190.00");
    assertThat(book.prices()).hasSize(2);
    Price.Label label = book.price("item").label();
    assertThat(label.date()).isEqualTo(LocalDate.of(2026, 12, 1));
    assertThat(label.text()).isEqualTo("0.50 USD/h");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> book.price("itme"))
        .withMessage("prices.yaml has no price 'itme'; did you mean item?");
  }

  @Test
  void billsWhatAModelNeeds(@TempDir Path folder) throws IOException {
    Files.writeString(
        folder.resolve("prices.yaml"),
        "month: 730 h\nprices:\n  disk: {graduated: "
            + TIERS
            + LABEL
            + "  net: {volume: [{up_to: 1 TB/month, price: 1 USD/GB}, {price: 0.5 USD/GB}]"
            + LABEL
            + "  server: {on_demand: 0.5 USD/h, reserved: 0.3 USD/h"
            + LABEL);
    CapacityModel model =
        CapacityModel.load(
            Files.writeString(
                folder.resolve("model.yaml"),
                """
                prices: prices.yaml
                results:
                  disk: bill(disk, 52900 GiB)
                  small: bill(net, 900 GB/month)
                  large: bill(net, 2 TB/month)
                  servers: bill(server, 10) + bill(server.reserved, 10 servers)
                  year: disk * 12 months
                """));

    assertThat(model.value("disk").number()).isCloseTo(1_215, within(1e-9));
    assertThat(model.value("disk")).hasToString("1,215.00 USD/month");
    assertThat(model.value("small").number()).isCloseTo(900, within(1e-9));
    assertThat(model.value("large").number()).isCloseTo(1_000, within(1e-9));
    assertThat(model.value("servers").number()).isCloseTo(5_840, within(1e-9));
    assertThat(model.value("year")).hasToString("14,580 USD");
  }

  @Test
  void bundledPricesAreMarkedAsExamples() {
    PriceBook book =
        PriceBook.parse("example-prices.yaml", CapacityModel.sourceOf("example-prices"));

    assertThat(book.isExample()).isTrue();
    assertThat(book.title()).isEqualTo("Example prices");
    assertThat(book.monthHours()).isEqualTo(730);
    assertThat(book.prices())
        .allSatisfy(price -> assertThat(price.label().source()).contains("made up"));
  }

  /** A price without date, region or source is rejected, as is a bill without a month. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "prices: {a: {on_demand: 1 USD}} | a price book has a `month`",
        "{month: 1 h, prices: {}} | month is '1 h', must be 28 to 31 days",
        "{mont: 730 h} | unknown section 'mont'; did you mean month?",
        "{month: 730 h, prices: {a: {on_demand: 1 USD}}} | a has no `date`",
        "{month: 730 h, prices: {a: {on_demand: 1 USD, date: x}}} | 'x' is not a date",
        "{month: 730 h, prices: {a: {on_demand: 1 USD, date: 2026-01-01, region: r}}} | `source`",
        "{month: 730 h, prices: {a: {date: x}}} | a needs one of `on_demand`",
        "{month: 730 h, prices: {a: {on_demand: 5 GB}}} | '5 GB' is not a price",
        "{month: 730 h, prices: {a: {on_demand: 5 USD/X}}} | unknown unit 'X'",
        "{month: 730 h, prices: {a: {on_demand: 5 USD/h/day}}} | has two periods",
        "{month: 730 h, prices: {a: {on_demand: 5}}} | '5' is not a price",
        "{month: 730 h, prices: {a: {on_demand: 5,000 USD}}} | within braces a comma ends the value",
        "{month: 730 h, prices: {a: {volume: []}}} | a has no price",
        "{month: 730 h, prices: {a: {volume: [], free: 1}}} | `free` needs `on_demand`",
        "{month: 730 h, prices: {a: {ondemand: 5 USD}}} | did you mean on_demand?",
        "{month: 730 h, prices: {a: {volume: [{price: 5 USD}, {price: 4 USD}]}}} | have `up_to`",
        "{month: 730 h, prices: {a: {volume: [{up_to: 1 s, price: 5 USD/GB}, {price: 4 USD/GB}]}}} | the limit '1 s' must be a bandwidth",
        "{month: 730 h, prices: {a: {volume: [{up_to: 1 GBB, price: 5 USD/GB}, {price: 4 USD/GB}]}}} | unknown unit 'GBB'",
        "{month: 730 h, prices: {a: {volume: [{up_to: 0 GB, price: 5 USD/GB/h}, {price: 4 USD/GB/h}]}}} | must be above the tier before",
        "{month: 730 h, prices: {a: {volume: [{up_to: 1 GB, price: 5 USD/GB/h}, {price: 4 USD/GB}]}}} | all tiers need the unit of the first"
      })
  void rejectsIncompletePrices(String yaml, String problem) {
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> PriceBook.parse("prices.yaml", yaml))
        .withMessageMatching("prices.yaml:1:\\d+: .*")
        .withMessageContaining(problem);
  }

  @Test
  void namesTheLineOfAWrongBill() {
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> bill("traffic, 5 GB"))
        .withMessageContaining("test.yaml:3")
        .withMessageContaining("traffic is sold by a bandwidth (B/s), not by a size (B)");
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> bill("app_sever, 5"))
        .withMessageContaining("did you mean app_server?");
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() -> bill("app_server, 5 - 7"))
        .withMessageContaining("the quantity of app_server is -2.0");
    assertThatExceptionOfType(InputFileException.class)
        .isThrownBy(() ->
            CapacityModel.parse(
                "test.yaml", "month: 30 days\nprices: example-prices.yaml\nresults: {a: 1}"))
        .withMessageContaining("test.yaml:1:8: month is 30 days, but the price book bills 730.0 h");
  }

  @Test
  void addsUpTheCostOfOwnership() {
    CapacityModel model =
        CapacityModel.parse(
            "test.yaml",
            """
            month: 730 h
            results: {servers: 10}
            costs:
              Compute: {machines: servers * 100 USD/month}
              Setup: {migration: 5000 USD}
            ownership: 2 years
            """);

    assertThat(model.value("monthly_cost")).hasToString("1,000.00 USD/month");
    assertThat(model.value("cost_of_ownership")).hasToString("29,000 USD");
    assertThat(costs("a: 5 GB").getMessage()).contains("test.yaml:4:6: a is a size (B); costs are");
    assertThat(costs("a: 1 USD/h\n  b: 1 EUR/h").getMessage()).contains("cannot add");
    assertThat(costs("a: 1 USD\nownership: 5 GB").getMessage())
        .contains("ownership is '5 GB', must be a time");
    assertThat(costs("a: 1 USD\nownership: 5 yeers").getMessage()).contains("did you mean");
    assertThat(
            CapacityModel.parse("test.yaml", "month: 730 h\nresults: {r: 1}\ncosts: {a: 7 USD}")
                .value("monthly_cost"))
        .hasToString("0.00 USD/month");
  }

  /** Red when the period is divided by the length of the month: 11.77 bills of 744 h. */
  @ParameterizedTest
  @ValueSource(strings = {"720 h", "730 h", "744 h"})
  void countsTwelveBillsAYearWhateverTheMonth(String month) {
    String model = "month: " + month + "\ncosts: {a: 100 USD/month}\nownership: ";

    assertThat(CapacityModel.parse("test.yaml", model + "1 year").value("cost_of_ownership"))
        .hasToString("1,200.00 USD");
    assertThat(CapacityModel.parse("test.yaml", model + "18 months").value("cost_of_ownership"))
        .hasToString("1,800.00 USD");
  }

  private static Throwable costs(String costs) {
    return catchThrowable(() ->
        CapacityModel.parse("test.yaml", "month: 730 h\nresults: {r: 1}\ncosts:\n  " + costs));
  }

  private static void bill(String arguments) {
    CapacityModel.parse(
        "test.yaml", "prices: example-prices.yaml\nresults:\n  cost: bill(" + arguments + ")");
  }

  private static PriceBook book(String price) {
    return PriceBook.parse("prices.yaml", "month: 730 h\nprices:\n  item: {" + price + LABEL);
  }
}
