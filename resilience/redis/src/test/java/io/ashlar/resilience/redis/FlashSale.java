package io.ashlar.resilience.redis;

import io.lettuce.core.api.async.RedisScriptingAsyncCommands;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * A stock that many want at the same time: each buyer gets one piece, and no piece is sold twice.
 *
 * <pre>{@code
 * FlashSale sale = FlashSale.of(redis.async(), "phone", Duration.ofSeconds(1));
 * sale.open(100, Duration.ofHours(1));
 * if (sale.buy(user) == Purchase.SOLD) {
 *   orders.send(user);
 * }
 * }</pre>
 *
 * <p>Looking and selling are one script in Redis. A caller that has not heard the response asks
 * again: {@link Purchase#ALREADY_BOUGHT} says that the first one was yes. Without Redis nothing is
 * sold; there is no local stock to fall back on.
 *
 * <p><b>What it cannot know:</b> Redis copies to its replicas later. If a replica takes over that
 * has not heard of the last sales, their pieces are sold again. So the order's row in the database
 * has the last word, by a unique key on sale and buyer and a count that cannot be below 0; this
 * class shields it from buyers that would get nothing.
 *
 * <p>Thread-safe, also between processes. Its methods block until Redis responds or the timeout is
 * over.
 */
public final class FlashSale {
  private static final String PREFIX = "ashlar:sale:";
  private static final Duration LONGEST = Duration.ofDays(366);
  private static final List<Purchase> RESULTS = List.of(Purchase.values());

  private final String key;
  private final Script open;
  private final Script buy;
  private final Script giveBack;
  private final Script left;

  private FlashSale(
      RedisScriptingAsyncCommands<String, String> redis, String name, Duration timeout) {
    this.key = PREFIX + name;
    this.open = new Script(redis, timeout, "sale-open.lua");
    this.buy = new Script(redis, timeout, "sale-buy.lua");
    this.giveBack = new Script(redis, timeout, "sale-return.lua");
    this.left = new Script(redis, timeout, "sale-left.lua");
  }

  /**
   * The sale of a name, whether it is open or not.
   *
   * @param redis the commands of a connection to a server or a cluster; not closed here
   * @param name which sale; its key is {@code ashlar:sale:} and the name
   * @param timeout how long to wait for a response, from a millisecond to a minute
   * @return the sale
   * @throws IllegalArgumentException if the time-out is out of range
   */
  public static FlashSale of(
      RedisScriptingAsyncCommands<String, String> redis, String name, Duration timeout) {
    Objects.requireNonNull(redis, "redis");
    Objects.requireNonNull(name, "name");
    return new FlashSale(redis, name, Script.checkMaxWait(timeout));
  }

  /**
   * Opens the sale. One that is open stays as it is, so every process may do this when it starts.
   *
   * @param pieces how many there are, from 1 to 1,000,000,000
   * @param duration until it ends and all of it is forgotten, from a millisecond to 366 days
   * @return whether it was opened; false if it was open
   * @throws IllegalArgumentException if an argument is out of range
   * @throws RedisUnavailableException if there is no response
   */
  public boolean open(int pieces, Duration duration) {
    if (pieces < 1 || pieces > 1_000_000_000) {
      throw new IllegalArgumentException("pieces=" + pieces + ", must be from 1 to 1000000000");
    }
    if (duration.compareTo(Duration.ofMillis(1)) < 0 || duration.compareTo(LONGEST) > 0) {
      throw new IllegalArgumentException(
          "duration=" + duration + ", must be from 1 ms to " + LONGEST);
    }
    return ask(open, Integer.toString(pieces), Long.toString(duration.toMillis())) == 1;
  }

  /**
   * Buys a piece.
   *
   * @param buyer the buyer that wants one; equal texts are one buyer
   * @return what became of it
   * @throws RedisUnavailableException if there is no response: it may have been sold. To ask again
   *     is safe
   */
  public Purchase buy(String buyer) {
    return RESULTS.get((int) ask(buy, Objects.requireNonNull(buyer, "buyer")));
  }

  /**
   * Gives a piece back that was bought and not paid for: another one can have it.
   *
   * @param buyer the buyer that had bought it
   * @return whether there was something to give back
   * @throws RedisUnavailableException if there is no response. To ask again is safe
   */
  public boolean giveBack(String buyer) {
    return ask(giveBack, Objects.requireNonNull(buyer, "buyer")) == 1;
  }

  /**
   * How many pieces are left.
   *
   * @return the number; 0 if the sale is not open
   * @throws RedisUnavailableException if there is no response
   */
  public int left() {
    return (int) Math.max(ask(left), 0);
  }

  private long ask(Script script, String... arguments) {
    try {
      return script.run(key, arguments);
    } catch (RuntimeException e) { // also of a connection that is being closed
      throw new RedisUnavailableException(key, e);
    }
  }

  @Override
  public String toString() {
    return "FlashSale[key=" + key + "]";
  }
}
