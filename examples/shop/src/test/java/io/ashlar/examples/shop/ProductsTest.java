package io.ashlar.examples.shop;

import static io.ashlar.examples.shop.RunningShop.concurrently;
import static io.ashlar.examples.shop.RunningShop.product;
import static io.ashlar.testkit.Eventually.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.examples.shop.attack.Visitor;
import io.ashlar.examples.shop.attack.Visitor.Reply;
import io.ashlar.examples.shop.platform.Money;
import io.ashlar.resilience.bulkhead.Bulkhead;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@ExtendWith(RunningShop.Shared.class)
@Tag("long")
class ProductsTest {
  private static final String PRODUCTS = "/api/v1/products";

  private final RunningShop shop;
  private final Visitor admin;

  ProductsTest(RunningShop shop) {
    this.shop = shop;
    admin = shop.admin();
  }

  @Test
  void changeNeedsTheCurrentETag() {
    Reply created = admin.call("POST", PRODUCTS, product("Old", "stones", 100, 1)).expect(201);
    String path = created.header("Location");
    String first = created.header("ETag");
    Map<String, Object> renamed = product("New", "stones", 100, 1);

    admin.get(path, "If-None-Match", first).expect(304);
    admin.call("PUT", path, renamed).expect(428);
    String second = admin.call("PUT", path, renamed, "If-Match", first).expect(200).header("ETag");
    admin.call("PUT", path, renamed, "If-Match", first).expect(412);
    admin.call("DELETE", path, "", "If-Match", "W/" + second).expect(412);

    assertThat(shop.visitor().get(path).text("name")).isEqualTo("New");
    admin.call("DELETE", path, "", "If-Match", second).expect(204);
    admin.get(path).expect(404);
  }

  @Test
  @Tag("long")
  void ofConcurrentChangesOnlyOneSucceeds() {
    String path = PRODUCTS + "/" + shop.newProduct(1);

    List<Integer> statuses =
        concurrently(
            8,
            i ->
                admin
                    .call("PUT", path, product("N" + i, "stones", 1, 1), "If-Match", "\"1\"")
                    .status());

    assertThat(statuses).containsOnly(200, 412).containsOnlyOnce(200);
  }

  @ParameterizedTest
  @CsvSource({"priceCents, rising", "-name, falling"})
  void pagesNeitherSkipNorRepeatWhileRowsComeAndGo(String sort, String category) {
    List<String> ids = new ArrayList<>();
    for (int i = 0; i < 7; i++) { // with ties in both columns
      ids.add(
          admin.call("POST", PRODUCTS, product("M " + i % 2, category, 100 + i % 3, 1)).text("id"));
    }
    List<String> seen = new ArrayList<>();
    String cursor = "";

    do {
      Reply page =
          admin
              .get(PRODUCTS + "?limit=2&category=" + category + "&sort=" + sort + cursor)
              .expect(200);
      seen.addAll(page.json().findValuesAsString("id"));
      if (seen.size() == 2) { // An offset would now skip a row,
        admin.call("DELETE", PRODUCTS + "/" + seen.get(1), "", "If-Match", "*").expect(204);
      } else { // and now repeat one.
        admin.call("POST", PRODUCTS, product("Z", category, 1, 1)).expect(201);
      }
      cursor = page.json().get("next").isNull() ? null : "&cursor=" + page.text("next");
    } while (cursor != null);

    assertThat(seen).containsExactlyInAnyOrderElementsOf(ids);
  }

  @Test
  void filtersCombineAndVersionTwoHasItsOwnPrice() {
    String query =
        "/products?q=PHONE&category=phones&minPriceCents=1000&maxPriceCents=70000&sort=-priceCents";

    assertThat(admin.get("/api/v1" + query).json().findValuesAsString("priceCents"))
        .containsExactly("69900", "39900");
    assertThat(admin.get("/api/v2" + query).json().findValuesAsString("amount"))
        .containsExactly("699.00", "399.00");
    assertThat(admin.get("/api/v2/products/1").json().at("/price/currency").asString())
        .isEqualTo("USD");
  }

  @ParameterizedTest
  @CsvSource({
    "?sort=stock, sort",
    "?colour=red, colour",
    "?limit=101, limit",
    "?limit=x, limit",
    "?cursor=%25, cursor",
    "?sort=name&cursor=aWQgMSAx, cursor",
    "/x, id"
  })
  void invalidQueryNamesItsField(String query, String field) {
    assertThat(fields(admin.get(PRODUCTS + query))).containsExactly(field);
  }

  @Test
  @Tag("long")
  void namesAreSearchedAndSortedRegardlessOfCase() {
    Stream.of("Zebra Ω", "apple Ω")
        .forEach(name -> admin.call("POST", PRODUCTS, product(name, "words", 1, 1)));

    assertThat(admin.get(PRODUCTS + "?sort=name&q=%CF%89").json().findValuesAsString("name"))
        .containsExactly("apple Ω", "Zebra Ω");
  }

  @Test
  void searchFindsACategoryAndIgnoresSpacesAndTheOrderOfWords() {
    admin.call("POST", PRODUCTS, product("Gneiss", "paperweights", 1, 1)).expect(201);

    for (String q : List.of("paperweight", "gneiss%20", "paperweight%20%20gneiss")) {
      assertThat(admin.get(PRODUCTS + "?q=" + q).json().findValuesAsString("name"))
          .containsExactly("Gneiss");
    }
  }

  @Test
  void searchIgnoresAccentsInProductsAndQueries() {
    admin.call("POST", PRODUCTS, product("Café Creme", "cups", 1, 1)).expect(201);

    for (String q : List.of("cafe", "CAF%C3%89", "cafe%CC%81", "cr%C3%A8me")) {
      assertThat(admin.get(PRODUCTS + "?q=" + q).json().findValuesAsString("name"))
          .containsExactly("Café Creme");
    }
  }

  @Test
  void invalidBodyNamesItsFields() {
    Map<String, Object> extended = new HashMap<>(product("A", "stones", 1, 1));
    extended.put("version", 7);

    assertThat(fields(admin.call("POST", PRODUCTS, product(" ", "stones", 0, 1))))
        .containsExactlyInAnyOrder("name", "priceCents");
    assertThat(fields(admin.call("POST", PRODUCTS, extended))).containsExactly("version");
    assertThat(fields(admin.call("POST", PRODUCTS, "{\"priceCents\": 1.5}")))
        .containsExactly("priceCents");
    admin.call("POST", PRODUCTS, "{").expect(400);
    admin
        .call(
            "PUT",
            "/api/v1/preferences",
            "{\"receipts\": true, \"receipts\": false, \"reminders\": true}")
        .expect(400);
    admin.get(PRODUCTS + "?q=%c1").expect(400);
    admin.get(PRODUCTS + "/1;x").expect(400);
    admin.call("POST", PRODUCTS, product("A\0", "stones", 1, 1)).expect(400);
  }

  @Test
  @Tag("long")
  void slowUploadHoldsNoPermitOfTheShedder() throws IOException {
    try (Socket slow = new Socket("127.0.0.1", shop.url.getPort())) {
      String head =
          "POST /oauth2/token HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/x-www-form-urlencoded\r\nContent-Length: 9\r\n\r\na=";
      slow.getOutputStream().write(head.getBytes(UTF_8));

      eventually(() -> {
        assertThat(Thread.getAllStackTraces().values().stream().map(Arrays::toString))
            .anyMatch(stack -> stack.contains("ReceivedRequest.of"));
        assertThat(shop.context.getBean(Bulkhead.class).inFlight()).isZero();
      });
    }
  }

  @Test
  void responseThatDeviatesFromTheDocumentFailsATest() {
    ApiContract contract = new ApiContract(shop.visitor(), "/openapi");
    String valid = admin.get(PRODUCTS + "/1").body();

    for (String body :
        List.of(valid.replace("\"stock\"", "\"units\""), valid.replace("69900", "\"69900\""))) {
      assertThatThrownBy(
              () -> contract.check("GET", PRODUCTS + "/1", 200, "application/json", body))
          .isInstanceOf(AssertionError.class);
    }
    assertThatThrownBy(() -> contract.check("GET", PRODUCTS + "/1", 500, "application/json", valid))
        .hasMessageContaining("undocumented");
  }

  @Test
  @Tag("long")
  void pagesShowTheCatalogAndRequestsAreLogged() {
    Visitor visitor = shop.visitor();

    assertThat(visitor.get("/").body()).contains("Granite Phone", "$699.00");
    assertThat(visitor.get("/?limit=1&category=phones").body()).contains("More");
    assertThat(visitor.get("/products/8?secret=1").body()).contains("Sold out");
    assertThat(visitor.get("/products/0", "Accept", "text/html").expect(404).body())
        .contains("There is no such product");
    assertThat(visitor.get("/swagger-ui/index.html").body()).contains("swagger-ui");
    assertThat(visitor.get("/actuator/prometheus").body())
        .contains("http_server_requests_seconds", "ashlar_");

    assertThat(visitor.cookies()).isEmpty();
    eventually(() ->
        assertThat(shop.data.resolve("log/requests-shop.log"))
            .content()
            .contains("GET /products/8 200")
            .doesNotContain("secret"));
  }

  private static List<String> fields(Reply reply) {
    return reply.expect(400).json().findValuesAsString("field");
  }

  @Test
  void pagesShareOneStylesheetAndGroupTheDigitsOfPrices(RunningShop shop) {
    Visitor browser = shop.visitor();

    assertThat(browser.get("/assets/ashlar.css").expect(200).body())
        .isEqualTo(browser.get(shop.standIns.url() + "/ashlar.css").body());
    assertThat(Money.format(6_990_000)).isEqualTo("$69,900.00");
  }
}
