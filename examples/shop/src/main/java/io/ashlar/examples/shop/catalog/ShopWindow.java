package io.ashlar.examples.shop.catalog;

import static java.util.Objects.requireNonNull;

import io.ashlar.cache.CacheMetrics;
import io.ashlar.cache.protection.GuardedCache;
import io.ashlar.cache.protection.GuardedCacheBuilder;
import io.ashlar.examples.shop.platform.Page;
import io.ashlar.examples.shop.platform.Problems;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.validation.Valid;
import java.time.Duration;
import java.util.Optional;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.servlet.support.ServletUriComponentsBuilder;

/**
 * The pages of the catalog. They are the same for every visitor and need no session. Their data is
 * cached for a second, and for an hour while the database is down.
 */
@Controller
class ShopWindow {
  private static final ProductQuery FRONT_PAGE =
      new ProductQuery(null, null, null, null, null, null, null);

  private final Products products;
  private final GuardedCache<Long, Optional<Product>> byId;
  private final GuardedCache<ProductQuery, Page<Product>> lists;

  ShopWindow(Products products, MeterRegistry meters) {
    this.products = products;
    byId = cache("products").build(products::find);
    lists = cache("front-page").build(products::list);
    new CacheMetrics(byId).bindTo(meters);
    new CacheMetrics(lists).bindTo(meters);
  }

  private static GuardedCacheBuilder<Object> cache(String name) {
    return GuardedCache.builder()
        .name(name)
        .maximumSize(10_000)
        .freshFor(Duration.ofSeconds(1))
        .staleWhileRevalidate(Duration.ofSeconds(5))
        .staleIfError(Duration.ofHours(1));
  }

  @GetMapping("/")
  String home(@Valid ProductQuery query, Model model) {
    Page<Product> page = query.equals(FRONT_PAGE) ? lists.get(query) : products.list(query);
    model.addAttribute("page", page).addAttribute("q", query.q());
    String next = requireNonNull(page).next();
    if (next != null) {
      String url =
          ServletUriComponentsBuilder.fromCurrentRequest()
              .replaceQueryParam("cursor", next)
              .build()
              .getQuery();
      model.addAttribute("more", "/?" + url);
    }
    return "home";
  }

  @GetMapping("/products/{id}")
  String product(@PathVariable long id, Model model) {
    Product product =
        requireNonNull(byId.get(id))
            .orElseThrow(() -> Problems.of(HttpStatus.NOT_FOUND, "There is no such product."));
    model.addAttribute("product", product);
    return "product";
  }

  void invalidate(long id) {
    byId.invalidate(id);
    lists.invalidateAll();
  }
}
