package io.ashlar.examples.shop.orders;

import io.ashlar.examples.shop.platform.Page;
import io.ashlar.examples.shop.platform.Problems;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.validation.Valid;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.Size;
import java.net.URI;
import java.security.Principal;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** A customer's orders over REST. */
@RestController
@RequestMapping(path = "/api/v1/orders", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Orders")
class OrderApi {
  private final Orders orders;
  private final History history;
  private final Summaries summaries;

  OrderApi(Orders orders, History history, Summaries summaries) {
    this.orders = orders;
    this.history = history;
    this.summaries = summaries;
  }

  @PostMapping
  @ResponseStatus(HttpStatus.CREATED)
  @Operation(
      summary = "Accepts an order. Its status says how far it has come. Retry with the same key.")
  ResponseEntity<Order> placeOrder(
      Principal user,
      @RequestHeader("Idempotency-Key") @NotBlank @Size(max = 200) String key,
      @Valid @RequestBody Orders.Input input) {
    return created(orders.place(user.getName(), key, input));
  }

  static ResponseEntity<Order> created(Orders.Placement placement) {
    return ResponseEntity.created(URI.create("/api/v1/orders/" + placement.order().id()))
        .header("Idempotent-Replayed", Boolean.toString(placement.isReplay()))
        .body(placement.order());
  }

  @GetMapping
  Page<Summaries.Summary> listOrders(
      Principal user,
      @RequestParam(required = false) Order.@Nullable Status status,
      @RequestParam(defaultValue = "24") @Min(1) @Max(100) int limit,
      @RequestParam(required = false) @Nullable String cursor,
      HttpServletRequest request) {
    Problems.allowOnly(request, List.of("status", "limit", "cursor"));
    return summaries.list(user.getName(), status, limit, cursor);
  }

  @GetMapping("/{id}")
  Order getOrder(Principal user, @PathVariable UUID id) {
    return orders.get(user.getName(), id);
  }

  @GetMapping("/{id}/events")
  List<History.Entry> listEvents(Principal user, @PathVariable UUID id) {
    return history.entries(orders.get(user.getName(), id).id());
  }

  @PostMapping("/{id}/cancellation")
  Order cancelOrder(Principal user, @PathVariable UUID id) {
    return orders.cancel(user.getName(), id);
  }
}
