package io.ashlar.examples.shop.orders;

import io.ashlar.examples.shop.contract.Catalog;
import io.ashlar.examples.shop.contract.Payments;
import io.ashlar.examples.shop.platform.Money;
import io.ashlar.examples.shop.platform.Problems;
import jakarta.validation.Valid;
import java.security.Principal;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.http.HttpStatusCode;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.validation.BindingResult;
import org.springframework.web.ErrorResponseException;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.servlet.ModelAndView;

/** The checkout, and a customer's orders as pages. */
@Controller
class OrderPages {
  private final Catalog catalog;
  private final Orders orders;
  private final Fulfilment fulfilment;
  private final History history;
  private final Summaries summaries;

  OrderPages(
      Catalog catalog, Orders orders, Fulfilment fulfilment, History history, Summaries summaries) {
    this.catalog = catalog;
    this.orders = orders;
    this.fulfilment = fulfilment;
    this.history = history;
    this.summaries = summaries;
  }

  @GetMapping("/checkout/{productId}")
  ModelAndView checkout(@PathVariable long productId) {
    return form(productId, "1", Payments.Method.CARD.name());
  }

  /** The form carries an idempotency key, so a double click places one order. */
  private ModelAndView form(long productId, String quantity, String paymentMethod) {
    Catalog.Offer offer =
        catalog
            .offer(productId)
            .orElseThrow(() -> Problems.of(HttpStatus.NOT_FOUND, "There is no such product."));
    ModelAndView form = new ModelAndView("checkout");
    form.addObject("action", "/checkout").addObject("key", UUID.randomUUID());
    form.addObject("productId", productId).addObject("name", offer.name());
    form.addObject("price", Money.format(offer.priceCents()));
    form.addObject("priceCents", offer.priceCents());
    return form.addObject("quantity", quantity).addObject("chosen", Map.of(paymentMethod, true));
  }

  @PostMapping("/checkout")
  ModelAndView place(
      Principal user,
      @RequestParam UUID key,
      @RequestParam long productId,
      @Valid Orders.Input input,
      BindingResult fields) {
    if (fields.hasErrors()) {
      String error = "Choose a quantity from 1 to 100, and a way to pay.";
      return formAgain(productId, fields, HttpStatus.BAD_REQUEST, error);
    }
    try {
      orders.checkStock(user.getName(), key.toString(), input);
      Order order = orders.place(user.getName(), key.toString(), input).order();
      return new ModelAndView("redirect:/orders/" + order.id());
    } catch (ErrorResponseException rejection) {
      String error =
          rejection.getStatusCode().isSameCodeAs(HttpStatus.UNPROCESSABLE_CONTENT)
              ? "This form has already placed a different order. Click again for another one."
              : String.valueOf(rejection.getBody().getDetail());
      return formAgain(productId, fields, rejection.getStatusCode(), error);
    }
  }

  /** Keeps the customer's choices, but has the current price and a new key. */
  private ModelAndView formAgain(
      long productId, BindingResult fields, HttpStatusCode status, String error) {
    String quantity = Objects.toString(fields.getFieldValue("quantity"), "");
    String paymentMethod = String.valueOf(fields.getFieldValue("paymentMethod"));
    ModelAndView form = form(productId, quantity, paymentMethod).addObject("error", error);
    form.setStatus(status);
    return form;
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
      Model model)
      throws SQLException {
    // The saga is read first, so a page that stops polling has the final state of the order.
    model.addAttribute("unfinished", !fulfilment.isFinished(id.toString()));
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
