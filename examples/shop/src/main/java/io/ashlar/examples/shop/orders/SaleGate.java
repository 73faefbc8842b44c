package io.ashlar.examples.shop.orders;

import java.util.ArrayList;
import org.springframework.core.io.ClassPathResource;
import org.springframework.stereotype.Component;
import java.util.List;
import org.springframework.data.redis.core.script.RedisScript;
import org.springframework.data.redis.core.StringRedisTemplate;
/**
 * Decides in Redis who may try to buy, so that the database sees about as many buyers as there are
 * units. {@code sale.lua} has the rules. The gate is only a filter: if it loses its data, it admits
 * too many for a moment, and the database rejects them.
 */
@Component
class SaleGate {
  private static final RedisScript<Long> SCRIPT = RedisScript.of(new ClassPathResource("sale.lua"), Long.class);
  private static final long STALE = -1;

  private final StringRedisTemplate redis;
  private final Sales sales;
  private final String holdMillis;

  SaleGate(StringRedisTemplate redis, Sales sales, OrdersPart.Settings settings) {
    this.redis = redis;
    this.sales = sales;
    holdMillis = Long.toString(settings.saleHold().toMillis());
  }

  /** Returns whether a buyer has a reservation now. It expires unless an order follows. */
  boolean admit(Sale sale, String buyer) {
    return run(sale, buyer) > 0;
  }

  /** Returns the number of units that are neither sold nor reserved. */
  long left(Sale sale) {
    return run(sale, "");
  }

  private long run(Sale sale, String buyer) {
    List<String> keys = List.of("sale:{" + sale.id() + "}:holders", "sale:{" + sale.id() + "}:fresh");
    List<String> arguments = new ArrayList<>(List.of(Integer.toString(sale.units()), holdMillis, buyer));
    long result = redis.execute(SCRIPT, keys, arguments.toArray());
    if (result != STALE) {
      return result;
    }
    arguments.add("buyers");
    arguments.addAll(sales.buyers(sale.id()));
    return redis.execute(SCRIPT, keys, arguments.toArray());
  }
}
