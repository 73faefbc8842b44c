package io.ashlar.examples.shop.platform;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The position after a row, for keyset paging. An offset shifts when an earlier row is inserted or
 * deleted, so pages would skip or repeat rows. The sort key of the last row does not shift.
 *
 * @param sort the order in which the position is valid
 * @param id breaks ties between equal values
 * @param value the row's value in the sorted column
 */
public record Cursor(String sort, long id, String value) {
  private static final Pattern FORM = Pattern.compile("(?s)([-\\w]+) (\\d{1,18}) (.*)");

  /** Decodes a client's cursor. Throws a 400 unless the cursor was issued for this sort order. */
  public static Cursor decode(String encoded, String sort) {
    try {
      Matcher parts = FORM.matcher(new String(Base64.getUrlDecoder().decode(encoded), UTF_8));
      if (parts.matches() && sort.equals(parts.group(1))) {
        return new Cursor(sort, Long.parseLong(parts.group(2)), requireNonNull(parts.group(3)));
      }
    } catch (IllegalArgumentException notBase64) {
      // Rejected below.
    }
    throw Problems.invalid("cursor", "must be the value of next from a page with the same sort");
  }

  String encode() {
    byte[] text = (sort + " " + id + " " + value).getBytes(UTF_8);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(text);
  }
}
