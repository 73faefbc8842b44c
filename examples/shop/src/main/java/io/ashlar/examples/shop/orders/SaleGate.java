package io.ashlar.examples.shop.orders;

import io.ashlar.cache.Cache;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.core.io.ClassPathResource;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.core.script.RedisScript;
import org.springframework.stereotype.Component;

/**
 * Decides in Redis who may try to buy, so that the database sees about as many buyers as there are
 * units. {@code sale.lua} has the rules. The gate is only a filter: if it loses its data, it admits
 * too many for a moment, and the database rejects them.
 */
@Component
class SaleGate {
  /**
   * The resource is loaded through this class. By default it would keep the thread's context class
   * loader, which is closed when its Tomcat stops.
   */
  private static final RedisScript<Long> SCRIPT =
      RedisScript.of(new ClassPathResource("/sale.lua", SaleGate.class), Long.class);

  /** The script's result if it must be run again with the buyers that the database has. */
  private static final long STALE = -1;

  private final StringRedisTemplate redis;
  private final Sales sales;
  private final String holdMillis;
  private final Cache<String, Set<String>> soldOut =
      Cache.builder()
          .name("sold-out")
          .maximumSize(1_000)
          .expireAfterWrite(Duration.ofMillis(250))
          .build();

  SaleGate(StringRedisTemplate redis, Sales sales, OrdersPart.Settings settings) {
    this.redis = redis;
    this.sales = sales;
    holdMillis = Long.toString(settings.saleHold().toMillis());
  }

  /** Returns whether a buyer has a reservation now. It expires unless an order follows. */
  boolean admit(Sale sale, String buyer) {
    if (run(sale, buyer) > 0) {
      return true;
    }
    soldOut.get(sale.id(), id -> redis.opsForZSet().range(holdersKey(id), 0, -1));
    return false;
  }

  /** Returns the holders of a sale that was sold out a moment ago, or null. It does no I/O. */
  @Nullable Set<String> holdersIfSoldOut(String sale) {
    return soldOut.getIfPresent(sale);
  }

  private static String holdersKey(String sale) {
    return "sale:{" + sale + "}:holders";
  }

  /** Returns the number of units that are neither sold nor reserved. */
  long left(Sale sale) {
    return run(sale, "");
  }

  /** Runs the script. With an empty buyer, it reserves nothing, and only counts the free units. */
  private long run(Sale sale, String buyer) {
    List<String> keys = List.of(holdersKey(sale.id()), "sale:{" + sale.id() + "}:fresh");
    List<String> arguments =
        new ArrayList<>(List.of(Integer.toString(sale.units()), holdMillis, buyer));
    long result = redis.execute(SCRIPT, keys, arguments.toArray());
    if (result != STALE) {
      return result;
    }
    arguments.add("buyers");
    arguments.addAll(sales.buyers(sale.id()));
    return redis.execute(SCRIPT, keys, arguments.toArray());
  }
}
