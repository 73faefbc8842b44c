package io.ashlar.examples.microblog.social;

import io.ashlar.examples.microblog.platform.RequestException;
import java.text.Normalizer;
import java.util.regex.Pattern;

/**
 * The text of a new post or comment.
 *
 * @param request the client's idempotency key: a retry with the same key has no further effect
 */
public record Draft(String text, String request) {
  private static final int MAX_LENGTH = 280;

  /** Normalization composes up to four {@code char}s into one character. */
  private static final int MAX_RAW_LENGTH = 4 * MAX_LENGTH;

  private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}&&[^\\n\\t]]");
  private static final Pattern INVISIBLE = Pattern.compile("[\\s\\p{Z}\\p{Cf}]*");
  private static final Pattern REQUEST = Pattern.compile("[\\w-]{1,64}");

  /** Normalizes the text, or throws a {@link RequestException} with the reason. */
  public Draft {
    // This check comes first, because normalizing a run of accents takes quadratic time.
    if (text.length() > MAX_RAW_LENGTH) {
      throw new RequestException(
          400, "The text is too long. The limit is " + MAX_LENGTH + " characters.");
    }
    text =
        INVISIBLE.matcher(text).matches()
            ? ""
            : Normalizer.normalize(text.replace("\r\n", "\n").strip(), Normalizer.Form.NFC);
    int length = text.codePointCount(0, text.length());
    if (length > MAX_LENGTH) {
      throw new RequestException(
          400, "The text has " + length + " characters, and the limit is " + MAX_LENGTH + ".");
    } else if (CONTROL.matcher(text).find()) {
      throw new RequestException(400, "The text contains a control character.");
    } else if (text.indexOf(0xFFFD) >= 0) { // The decoder has replaced invalid bytes.
      throw new RequestException(400, "The text is not valid UTF-8.");
    } else if (!REQUEST.matcher(request).matches()) {
      throw new RequestException(
          400, "The field key has up to 64 letters, digits, hyphens or underscores.");
    }
  }

  static RequestException keyInUse() {
    return new RequestException(
        409, "This form was already sent with other content. Reload the page.");
  }
}
