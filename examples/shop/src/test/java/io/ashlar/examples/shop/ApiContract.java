package io.ashlar.examples.shop;

import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.ashlar.examples.shop.attack.Visitor;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.util.AntPathMatcher;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Checks responses against the OpenAPI documents that the shop publishes. Thread-safe. */
final class ApiContract {
  private static final SchemaRegistry SCHEMAS =
      SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);

  private final ObjectNode paths = JsonMapper.shared().createObjectNode();
  private final ObjectNode types = JsonMapper.shared().createObjectNode();
  private final Map<JsonNode, Schema> compiled = new ConcurrentHashMap<>();

  ApiContract(Visitor visitor, String... documents) {
    for (String path : documents) {
      String text =
          visitor.get(path).expect(200).body().replace("#/components/schemas/", "#/$defs/");
      JsonNode document = JsonMapper.shared().readTree(text);
      paths.setAll((ObjectNode) document.get("paths"));
      types.setAll((ObjectNode) document.at("/components/schemas"));
    }
  }

  void check(Visitor.Reply reply) {
    if (reply.raw().uri().getPath().startsWith("/api/")) {
      check(
          reply.raw().request().method(),
          reply.raw().uri().getPath(),
          reply.status(),
          reply.header("Content-Type"),
          reply.body());
    }
  }

  void check(String method, String path, int status, String contentType, String body) {
    String what = "%s %s: %s %s %s".formatted(method, path, status, contentType, body);
    JsonNode responses = operation(method, path).path("responses");
    JsonNode response =
        responses.has("" + status)
            ? responses.get("" + status)
            : responses.path(status / 100 + "XX");
    assertThat(response.isMissingNode()).as("is undocumented: %s", what).isFalse();
    if (!response.has("content")) {
      assertThat(body).as(what).isEmpty();
      return;
    }
    JsonNode schema = response.path("content").path(contentType.split(";", 2)[0]).path("schema");
    assertThat(schema.isMissingNode()).as("has an undocumented type: %s", what).isFalse();
    assertThat(
            compiled
                .computeIfAbsent(schema, this::compile)
                .validate(JsonMapper.shared().readTree(body)))
        .as(what)
        .isEmpty();
  }

  private JsonNode operation(String method, String path) {
    String template =
        paths.propertyNames().stream()
            .filter(name -> new AntPathMatcher().match(name, path))
            .findFirst()
            .orElse("");
    return paths.path(template).path(method.toLowerCase(Locale.ROOT));
  }

  private Schema compile(JsonNode schema) {
    return SCHEMAS.getSchema(((ObjectNode) schema.deepCopy()).set("$defs", types));
  }
}
