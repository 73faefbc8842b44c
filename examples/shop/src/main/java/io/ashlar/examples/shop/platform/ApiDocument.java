package io.ashlar.examples.shop.platform;

import io.swagger.v3.oas.models.Components;
import io.swagger.v3.oas.models.OpenAPI;
import io.swagger.v3.oas.models.Operation;
import io.swagger.v3.oas.models.PathItem;
import io.swagger.v3.oas.models.info.Info;
import io.swagger.v3.oas.models.media.ArraySchema;
import io.swagger.v3.oas.models.media.Content;
import io.swagger.v3.oas.models.media.IntegerSchema;
import io.swagger.v3.oas.models.media.MediaType;
import io.swagger.v3.oas.models.media.ObjectSchema;
import io.swagger.v3.oas.models.media.Schema;
import io.swagger.v3.oas.models.media.StringSchema;
import io.swagger.v3.oas.models.responses.ApiResponse;
import io.swagger.v3.oas.models.security.OAuthFlow;
import io.swagger.v3.oas.models.security.OAuthFlows;
import io.swagger.v3.oas.models.security.Scopes;
import io.swagger.v3.oas.models.security.SecurityRequirement;
import io.swagger.v3.oas.models.security.SecurityScheme;
import io.swagger.v3.oas.models.servers.Server;
import java.util.List;
import java.util.Map;
import org.springdoc.core.customizers.OpenApiCustomizer;
import org.springframework.stereotype.Component;

/** Completes the OpenAPI document that springdoc derives from the controllers. */
@Component
class ApiDocument implements OpenApiCustomizer {
  private static final Map<String, String> ERRORS =
      Map.of(
          "4XX", "The request is invalid, not permitted, in conflict, or over a limit.",
          "503", "The shop is overloaded, or a part is down. Retry after the time in Retry-After.");

  private final ShopProperties shop;

  ApiDocument(ShopProperties shop) {
    this.shop = shop;
  }

  @Override
  public void customise(OpenAPI api) {
    api.info(new Info().title("Ashlar shop").version("1"));
    api.servers(List.of(new Server().url(shop.url().toString())));
    Components components = api.getComponents();
    if (components.getSchemas() != null) {
      components.getSchemas().values().forEach(ApiDocument::makeStrict);
    }
    components.addSchemas("Problem", problem());
    components.addSecuritySchemes("login", login());
    api.addSecurityItem(new SecurityRequirement().addList("login", "shop"));
    for (PathItem path : api.getPaths().values()) {
      path.readOperations().forEach(ApiDocument::addErrors);
    }
  }

  /** Every record is sent with all its components, and an unknown field is rejected. */
  private static void makeStrict(Schema<?> schema) {
    if (schema.getProperties() != null) {
      schema.setRequired(List.copyOf(schema.getProperties().keySet()));
      schema.setAdditionalProperties(false);
    }
  }

  private static void addErrors(Operation operation) {
    MediaType problem = new MediaType().schema(new Schema<>().$ref("Problem"));
    Content content = new Content().addMediaType("application/problem+json", problem);
    ERRORS.forEach((status, meaning) ->
        operation
            .getResponses()
            .addApiResponse(status, new ApiResponse().description(meaning).content(content)));
  }

  private static Schema<?> problem() {
    Schema<?> violation =
        new ObjectSchema()
            .addProperty("field", new StringSchema())
            .addProperty("message", new StringSchema());
    makeStrict(violation);
    Schema<?> problem =
        new ObjectSchema()
            .addProperty("title", new StringSchema())
            .addProperty("status", new IntegerSchema())
            .addProperty("detail", new StringSchema())
            .addProperty("errors", new ArraySchema().items(violation));
    problem.setRequired(List.of("title", "status", "detail"));
    return problem;
  }

  private SecurityScheme login() {
    OAuthFlow code =
        new OAuthFlow()
            .authorizationUrl(shop.url() + "/oauth2/authorize")
            .tokenUrl(shop.url() + "/oauth2/token")
            .scopes(
                new Scopes()
                    .addString("shop", "acts as a customer")
                    .addString("admin", "acts as an administrator, if the user is one"));
    return new SecurityScheme()
        .type(SecurityScheme.Type.OAUTH2)
        .flows(new OAuthFlows().authorizationCode(code));
  }
}
