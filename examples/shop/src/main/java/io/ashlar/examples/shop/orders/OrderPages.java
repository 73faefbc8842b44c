package io.ashlar.examples.shop.orders;

import io.ashlar.examples.shop.contract.Catalog;
import io.ashlar.examples.shop.platform.Money;
import io.ashlar.examples.shop.platform.Problems;
import jakarta.validation.Valid;
import java.security.Principal;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;

/** The checkout, and a customer's orders as pages. */
@Controller
class OrderPages {
  private final Catalog catalog;
  private final Orders orders;
  private final History history;
  private final Summaries summaries;

  OrderPages(Catalog catalog, Orders orders, History history, Summaries summaries) {
    this.catalog = catalog;
    this.orders = orders;
    this.history = history;
    this.summaries = summaries;
  }

  /** The form carries an idempotency key, so a double click places one order. */
  @GetMapping("/checkout/{productId}")
  String checkout(@PathVariable long productId, Model model) {
    Catalog.Offer offer = offer(productId);
    model.addAttribute("action", "/checkout").addAttribute("key", UUID.randomUUID());
    model.addAttribute("productId", productId).addAttribute("name", offer.name());
    model.addAttribute("price", Money.format(offer.priceCents()));
    model.addAttribute("priceCents", offer.priceCents());
    return "checkout";
  }

  private Catalog.Offer offer(long productId) {
    return catalog
        .offer(productId)
        .orElseThrow(() -> Problems.of(HttpStatus.NOT_FOUND, "There is no such product."));
  }

  @PostMapping("/checkout")
  String place(Principal user, @RequestParam UUID key, @Valid Orders.Input input) {
    return "redirect:/orders/" + orders.place(user.getName(), key.toString(), input).order().id();
  }

  @GetMapping("/orders")
  String list(
      Principal user, @RequestParam(required = false) @Nullable String cursor, Model model) {
    model.addAttribute("page", summaries.list(user.getName(), null, 24, cursor));
    return "orders";
  }

  @GetMapping("/orders/{id}")
  String order(
      Principal user,
      @PathVariable UUID id,
      @RequestParam(defaultValue = "false") boolean repeated,
      Model model) {
    Order order = orders.get(user.getName(), id);
    model.addAttribute("order", order).addAttribute("events", history.entries(order.id()));
    model.addAttribute("repeated", repeated).addAttribute("payBy", history.payBy(order.id()));
    return "order";
  }

  @PostMapping("/orders/{id}/cancellation")
  String cancel(Principal user, @PathVariable UUID id) {
    return "redirect:/orders/" + orders.cancel(user.getName(), id).id();
  }
}
