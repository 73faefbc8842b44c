package io.ashlar.capacity.planner.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.capacity.planner.CapacityModel;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;

/** What the workbook's file holds. Spreadsheet programs open it in {@link RecalculationTest}. */
class WorkbookTest {
  private static final Pattern FORMULA = Pattern.compile("<f>([^<]*)</f>(<v>([^<]+)</v>)?");

  @Test
  void storesEachFormulaWithItsValue() throws IOException {
    Map<String, String> files = files(CapacityModel.named("microblog"));

    Matcher formulas = FORMULA.matcher(files.get("xl/worksheets/sheet1.xml"));
    int count = 0;
    while (formulas.find()) {
      assertThat(formulas.group(3)).as(formulas.group(1)).isNotNull();
      count++;
    }
    assertThat(count).isEqualTo(results(CapacityModel.named("microblog")));
    assertThat(files.get("xl/worksheets/sheet1.xml"))
        .contains("<f>reads*peak_factor</f><v>694444.444")
        .doesNotContain("<!--");
  }

  /** Fails if numbers are formatted in the default locale: Excel then reports a corrupt file. */
  @Test
  void writesFormulasInEnglishWhateverTheLocale() throws IOException {
    Locale before = Locale.getDefault();
    Locale.setDefault(Locale.GERMANY);
    try {
      assertThat(files(CapacityModel.parse("a", "results:\n  a: min(2.5 GB, 3.5 GB)")))
          .extractingByKey("xl/worksheets/sheet1.xml")
          .asString()
          .contains("<f>MIN(2.5*1000000000,3.5*1000000000)/1000000000</f><v>2.5</v>");
    } finally {
      Locale.setDefault(before);
    }
  }

  @Test
  void namesInputsAndResultsSoThatSpreadsheetsAcceptThem() throws IOException {
    CapacityModel model =
        CapacityModel.parse(
            "a", "inputs: {db1: 1, r: 2, Load: 3}\nresults: {load: db1 + r + Load}");

    assertThat(files(model).get("xl/workbook.xml"))
        .contains("name=\"db1_\"", "name=\"r_\"", "name=\"Load\"", "name=\"load_\"");
    assertThat(files(model).get("xl/worksheets/sheet1.xml")).contains("<f>db1_+r_+Load</f>");
  }

  @Test
  void nameThatBeginsLikeARowOrAColumnGetsAPrefix() throws IOException {
    CapacityModel model =
        CapacityModel.parse(
            "fleet.yaml",
            "{inputs: {c5_price: 2, R5: 3, m5_price: 4}, results: {total: c5_price + R5 + m5_price}}");

    assertThat(files(model).get("xl/worksheets/sheet1.xml"))
        .contains("<f>_c5_price+_R5+m5_price</f>");
  }

  @Test
  void isTheSameFileForTheSameModel() throws IOException {
    assertThat(bytes(CapacityModel.named("e-commerce")))
        .isEqualTo(bytes(CapacityModel.named("e-commerce")));
  }

  @Test
  void listsTheIntervalsAndMarksValuesThatSpreadsheetsCannotCompute() throws IOException {
    Map<String, String> files =
        files(
            CapacityModel.parse(
                "a", "inputs: {size: 100 to 400}\nresults:\n  hits: lru_hit_ratio(1000, 1, size)"));

    assertThat(files.get("xl/workbook.xml")).contains("name=\"Ranges\"");
    assertThat(files.get("xl/worksheets/sheet3.xml"))
        .contains("<v>100.0</v>", "<v>200.0</v>", "<v>400.0</v>");
    assertThat(files.get("xl/sharedStrings.xml")).contains("Median of 100 to 400", "FIXED VALUE");
  }

  @Test
  void writesReadableConversionFactors() throws IOException {
    String sheet =
        files(
                CapacityModel.parse(
                    "a",
                    """
                    inputs: {users: 20 M users, posts: 3 posts/user/day, size: 5 KB, years: 2 years}
                    results:
                      load: users * posts in posts/s
                      link: load * size in Mbps
                      disk: link * years in TB
                      back: disk - 2 * (disk - 1 GB) in TB
                      minus: -disk / -(2 + 3) in TB
                      power: (2 + 1) ^ 2 * size in KB
                      odd: size * 1.7 in KiB
                    """))
            .get("xl/worksheets/sheet1.xml");

    assertThat(sheet)
        .contains("<f>users*posts*1000000/86400</f>")
        .contains("<f>load*size/125</f>")
        .contains("<f>disk-2*(disk-1/1000)</f>")
        .contains("<f>(-disk)/(-(2+3))</f>")
        .contains("<f>(2+1)^(2)*size</f>")
        .contains("<f>size*1.7*1000/1024</f>");
  }

  /** Fails if a product that ends in a parenthesis is taken for one call: pool/load*(wait/1000). */
  @Test
  void divisionByAFunctionKeepsItsParentheses() throws IOException {
    CapacityModel model =
        CapacityModel.parse(
            "a",
            "inputs: {pool: 200, load: 1000/s, wait: 50 ms}\nresults:\n  a: pool / in_flight(load, wait)");

    assertThat(files(model).get("xl/worksheets/sheet1.xml"))
        .contains("<f>pool/(load*(wait/1000))</f>");
  }

  /** A reference without its sheet would point to another cell of the sheet of samples. */
  @Test
  void samplesOfAGrowingPercentileReferToTheSheetOfMonths() throws IOException {
    CapacityModel model =
        CapacityModel.parse(
            "a",
            "inputs: {a: {value: 10, growth: 9 %/year}}\nresults:\n  p: percentile_r7(50 %, a, 1, 99)");

    assertThat(files(model).get("xl/worksheets/sheet4.xml")).contains("<f>Months!C6</f>");
  }

  /** The sum of a growing rate is not its latest value times the elapsed time. */
  @Test
  void fixedValueAccumulatesEachMonthAtItsOwnRate() throws IOException {
    CapacityModel model =
        CapacityModel.parse(
            "a",
            """
            month: 730 h
            ownership: 4 months
            inputs: {added: {value: 1000/month, growth: 100 %/month}}
            results:
              hits: 1000 * top_share(accumulated(added, 2.5 months), 0, 13)
            """);

    // The last month retains 8,000 + 4,000 + 1,000 objects, of which 13 are a thousandth.
    Matcher formulas = FORMULA.matcher(files(model).get("xl/worksheets/sheet3.xml"));
    String last = formulas.results().reduce((first, second) -> second).orElseThrow().group(1);
    assertThat(Double.parseDouble(last.substring("1000*".length()))).isBetween(0.000999, 0.001001);
  }

  static long results(CapacityModel model) {
    return model.toJson().lines().filter(line -> line.contains("\"kind\": \"result\"")).count();
  }

  static byte[] bytes(CapacityModel model) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    model.writeWorkbook(bytes);
    return bytes.toByteArray();
  }

  static Map<String, String> files(CapacityModel model) throws IOException {
    Map<String, String> files = new HashMap<>();
    try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(bytes(model)))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        files.put(entry.getName(), new String(zip.readAllBytes(), StandardCharsets.UTF_8));
      }
    }
    return files;
  }
}
