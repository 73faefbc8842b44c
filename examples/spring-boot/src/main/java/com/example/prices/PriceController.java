package com.example.prices;

import io.ashlar.spring.Guarded;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

@RestController
class PriceController {
  private final Prices prices;

  PriceController(@Qualifier("remote") Prices prices) {
    this.prices = prices;
  }

  @GetMapping("/prices/{item}")
  @Cacheable(cacheNames = "prices", sync = true)
  public int price(@PathVariable String item) {
    return prices.cents(item, 0);
  }

  @GetMapping("/quotes/{item}")
  @Guarded("quotes")
  public String quote(@PathVariable String item, @RequestParam(defaultValue = "0") int millis) {
    return Integer.toString(prices.cents(item, millis));
  }

  @GetMapping("/coupons/{user}")
  @Guarded(value = "coupons", key = "#user")
  public String coupon(@PathVariable String user) {
    return "10 % off";
  }
}
