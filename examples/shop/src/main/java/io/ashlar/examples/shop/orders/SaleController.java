package io.ashlar.examples.shop.orders;

import io.ashlar.examples.shop.contract.Payments;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.security.SecurityRequirements;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.validation.Valid;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
import java.security.Principal;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.ResponseBody;
import org.springframework.web.bind.annotation.ResponseStatus;

/** Flash sales, over REST and as pages. */
@Controller
@Tag(name = "Flash sales")
class SaleController {
  private static final String JSON = MediaType.APPLICATION_JSON_VALUE;

  /** A sale and its free units, which are null while the shop is too busy to count them. */
  record SaleStatus(Sale sale, @Schema(types = {"integer", "null"}) @Nullable Long left) {}

  record Purchase(@NotNull Payments.Method paymentMethod) {}

  private final FlashSales flashSales;
  private final Sales sales;
  private final Orders orders;

  SaleController(FlashSales flashSales, Sales sales, Orders orders) {
    this.flashSales = flashSales;
    this.sales = sales;
    this.orders = orders;
  }

  @PutMapping(path = "/api/v1/sales/{id}", produces = JSON)
  @ResponseBody
  Sale openSale(
      @PathVariable @Pattern(regexp = "^[a-z0-9-]{1,50}$") String id,
      @Valid @RequestBody Sale.Input input) {
    return flashSales.open(id, orders.offer(input.productId()).name(), input);
  }

  @DeleteMapping("/api/v1/sales/{id}")
  @ResponseBody
  @ResponseStatus(HttpStatus.NO_CONTENT)
  @Operation(summary = "Ends a sale, and returns its free units to the catalog.")
  void closeSale(@PathVariable String id) {
    sales.close(sales.get(id).id());
  }

  @GetMapping(path = "/api/v1/sales/{id}", produces = JSON)
  @ResponseBody
  @SecurityRequirements
  SaleStatus getSale(@PathVariable String id) {
    Sale sale = sales.get(id);
    return new SaleStatus(sale, flashSales.left(sale));
  }

  @PostMapping(path = "/api/v1/sales/{id}/orders", produces = JSON)
  @ResponseBody
  @Operation(summary = "Buys one unit: 201 once the order is committed, or 409 if none is free.")
  @ApiResponse(
      responseCode = "201",
      description = "Sold",
      content = @Content(schema = @Schema(implementation = Order.class)))
  ResponseEntity<?> buy(
      Principal user, @PathVariable String id, @Valid @RequestBody Purchase purchase) {
    Optional<Orders.Placement> placement =
        flashSales.buy(id, user.getName(), purchase.paymentMethod());
    if (placement.isPresent()) {
      return OrderApi.created(placement.get());
    }
    // "Sold out" is the most common response, so it is returned instead of thrown. Creating an
    // exception would cost more than handling the request.
    ProblemDetail soldOut =
        ProblemDetail.forStatusAndDetail(HttpStatus.CONFLICT, SoldOutFilter.SOLD_OUT);
    return ResponseEntity.status(HttpStatus.CONFLICT)
        .contentType(MediaType.APPLICATION_PROBLEM_JSON)
        .body(soldOut);
  }

  @GetMapping("/sales/{id}")
  String page(@PathVariable String id, Model model) {
    SaleStatus status = getSale(id);
    Long left = status.left();
    model.addAttribute("sale", status.sale()).addAttribute("left", left);
    model.addAttribute("counted", left != null).addAttribute("soldOut", left != null && left == 0);
    // An ended sale has no free units, so other visits need no query.
    model.addAttribute("ended", left != null && left == 0 && sales.hasEnded(id));
    return "sale";
  }

  @GetMapping("/checkout/sales/{id}")
  String checkout(@PathVariable String id, Model model) {
    Sale sale = sales.get(id);
    model.addAttribute("action", "/checkout/sales/" + sale.id());
    model.addAttribute("name", sale.productName()).addAttribute("price", sale.price());
    model.addAttribute("chosen", Map.of(Payments.Method.CARD.name(), true));
    return "checkout";
  }

  @PostMapping("/checkout/sales/{id}")
  String place(Principal user, @PathVariable String id, @Valid Purchase purchase) {
    return flashSales
        .buy(id, user.getName(), purchase.paymentMethod())
        .map(placement ->
            "redirect:/orders/"
                + placement.order().id()
                + (placement.isReplay() ? "?repeated=true" : ""))
        .orElse("redirect:/sales/{id}");
  }
}
