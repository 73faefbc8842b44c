package io.ashlar.examples.microblog.social;

import static java.nio.charset.StandardCharsets.UTF_8;

import at.favre.lib.crypto.bcrypt.BCrypt;
import io.ashlar.examples.microblog.platform.RequestException;
import io.ashlar.examples.microblog.platform.Shards;
import io.ashlar.examples.microblog.platform.Timeouts;
import io.ashlar.resilience.bulkhead.Bulkhead;
import java.sql.SQLException;
import java.text.Normalizer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/** Names and passwords. A name never changes, so it serves as the shard key. Thread-safe. */
public final class Accounts {
  /** The name prefix of the accounts that generate load. Search does not list their posts. */
  public static final String BOT = "bot-";

  /** Names with a hyphen are reserved for generated accounts. */
  private static final Pattern NEW_NAME = Pattern.compile("[a-z0-9_]{3,20}");

  private static final Pattern NAME = Pattern.compile("[a-z0-9_-]{3,20}");
  private static final Pattern PART_OF_NAME = Pattern.compile("[a-z0-9_]{1,20}");
  private static final int BCRYPT_COST = 10;
  private static final int BCRYPT_MAX_BYTES = 71;

  /**
   * No valid name or password is longer, however it was typed. Normalizing a string and converting
   * it to lower case can both take quadratic time, so its length is checked first.
   */
  private static final int MAX_RAW_LENGTH = 4 * BCRYPT_MAX_BYTES;

  private final Shards shards;

  /** A hash takes a core for about 0.1 s, so a flood of logins must not get all cores. */
  private final Bulkhead hashing;

  /** Creates the accounts on some shards. */
  public Accounts(Shards shards, Timeouts timeouts) {
    this.shards = shards;
    hashing = Bulkhead.builder(1).name("passwords").queue(16).maxWait(timeouts.lease()).build();
  }

  /** {@return whether an account could have this name} */
  public static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }

  /** {@return a name as accounts store it, or an empty string if it is far too long for one} */
  public static String canonicalName(String typed) {
    return typed.length() > MAX_RAW_LENGTH ? "" : typed.toLowerCase(Locale.ROOT);
  }

  /** {@return a salted bcrypt hash} */
  public static String hash(String password) {
    return BCrypt.withDefaults().hashToString(BCRYPT_COST, normalize(password).toCharArray());
  }

  /** Creates an account, or throws a {@link RequestException} with the reason. */
  public void create(String name, String password) throws SQLException {
    if (!NEW_NAME.matcher(name).matches()) {
      throw new RequestException(
          400, "A name has 3 to 20 letters from a to z, digits or underscores.");
    } else if (password.length() < 8) {
      throw new RequestException(400, "A password has at least 8 characters.");
    } else if (isTooLong(password)) {
      throw new RequestException(
          400,
          "This password is too long. It can have "
              + BCRYPT_MAX_BYTES
              + " characters, and fewer if it has accents, emoji or other alphabets.");
    }
    String hash = hashing.call(() -> hash(password));
    String insert = "INSERT INTO users (name, password) VALUES (?, ?) ON CONFLICT DO NOTHING";
    if (!shards.inTransaction(name, transaction -> transaction.sql().update(insert, name, hash))) {
      throw new RequestException(409, "The name " + name + " is taken.");
    }
  }

  /** Throws a {@link RequestException} unless the password matches the account. */
  public void verify(String name, String password) throws SQLException {
    // Names are public, so the faster response for an unknown one reveals nothing.
    List<String> hashes =
        isName(name) && !isTooLong(password)
            ? shards.query(
                "SELECT password FROM users WHERE name = ? AND password <> ''",
                row -> row.getString(1),
                name)
            : List.of();
    if (hashes.isEmpty()
        || !hashing.call(() ->
            BCrypt.verifyer().verify(normalize(password).toCharArray(), hashes.get(0)).verified)) {
      throw new RequestException(401, "The name or the password is wrong.");
    }
  }

  private static boolean isTooLong(String password) {
    return password.length() > MAX_RAW_LENGTH
        || normalize(password).getBytes(UTF_8).length > BCRYPT_MAX_BYTES;
  }

  /** Keyboards differ in whether they send an accent as a separate character (RFC 8265). */
  private static String normalize(String password) {
    return Normalizer.normalize(password, Normalizer.Form.NFC);
  }

  /**
   * {@return up to ten names that contain a text, first those that begin with it; asks all shards}
   */
  public List<String> search(String part) throws SQLException {
    if (!PART_OF_NAME.matcher(part).matches()) {
      return List.of();
    }
    String query =
        "SELECT name FROM users WHERE name LIKE ? AND name NOT LIKE '%-%' ORDER BY name LIMIT 10";
    String prefix = part.replace("_", "\\_") + "%";
    Set<String> names = new LinkedHashSet<>(shards.query(query, row -> row.getString(1), prefix));
    names.addAll(shards.query(query, row -> row.getString(1), "%" + prefix));
    return names.stream().limit(10).toList();
  }
}
