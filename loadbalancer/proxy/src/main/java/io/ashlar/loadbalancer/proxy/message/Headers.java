package io.ashlar.loadbalancer.proxy.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Header fields in the order of the message. They stay in the bytes of the head, and most of them
 * are copied from there to the next head. A string is only created for a field that is examined.
 */
public final class Headers {
  /** No fields; nothing may be added. */
  public static final Headers NONE = new Headers(new byte[0], 0);

  /** Each field has four offsets: start and end of the name, start and end of the value. */
  private static final int OFFSETS_PER_FIELD = 4;

  private final byte[] head;

  /**
   * Positions in the head. A {@code char} is large enough, because a head has at most {@link
   * HeadScanner#MAX_BYTES} bytes.
   */
  private char[] offsets;

  private HeaderName[] kinds;
  private int size;

  Headers(byte[] head) {
    this(head, 8);
  }

  private Headers(byte[] head, int capacity) {
    this.head = head;
    this.offsets = new char[OFFSETS_PER_FIELD * capacity];
    this.kinds = new HeaderName[capacity];
  }

  public void add(int nameStart, int nameEnd, int valueStart, int valueEnd) {
    int at = OFFSETS_PER_FIELD * size;
    if (at == offsets.length) {
      offsets = Arrays.copyOf(offsets, 2 * at);
      kinds = Arrays.copyOf(kinds, 2 * size);
    }
    offsets[at] = (char) nameStart;
    offsets[at + 1] = (char) nameEnd;
    offsets[at + 2] = (char) valueStart;
    offsets[at + 3] = (char) valueEnd;
    kinds[size] = HeaderName.of(head, nameStart, nameEnd);
    size++;
  }

  /** Returns the number of fields. */
  public int size() {
    return size;
  }

  public HeaderName kind(int index) {
    return kinds[index];
  }

  public String name(int index) {
    return text(OFFSETS_PER_FIELD * index);
  }

  public String value(int index) {
    return text(OFFSETS_PER_FIELD * index + 2);
  }

  private String text(int offset) {
    int start = offsets[offset];
    return new String(head, start, offsets[offset + 1] - start, ISO_8859_1);
  }

  /** Copies a field with its line end to another head. */
  public void copy(int index, HeadBytes out) {
    int at = OFFSETS_PER_FIELD * index;
    out.text(head, offsets[at], offsets[at + 1]);
    out.text(": ");
    out.text(head, offsets[at + 2], offsets[at + 3]);
    out.text("\r\n");
  }

  /** Returns the number of fields with a name. */
  public int count(HeaderName name) {
    int count = 0;
    for (int index = 0; index < size; index++) {
      count += kinds[index] == name ? 1 : 0;
    }
    return count;
  }

  /**
   * Returns the values of all fields with a name, separated by commas, or null if there is none.
   */
  public @Nullable String get(HeaderName name) {
    String joined = null;
    for (int index = 0; index < size; index++) {
      joined = kinds[index] == name ? join(joined, index) : joined;
    }
    return joined;
  }

  /** Returns the joined values for any name, ignoring case, or null. */
  public @Nullable String get(String name) {
    String joined = null;
    for (int index = 0; index < size; index++) {
      joined = hasName(index, name) ? join(joined, index) : joined;
    }
    return joined;
  }

  /** Returns whether a field has a name, ignoring case. */
  public boolean hasName(int index, String name) {
    int at = OFFSETS_PER_FIELD * index;
    return offsets[at + 1] - offsets[at] == name.length() && name(index).equalsIgnoreCase(name);
  }

  /** Returns the values of all cookies with a name. Browsers send several if their paths differ. */
  public List<String> cookies(String name) {
    List<String> values = new ArrayList<>(1);
    for (int index = 0; index < size; index++) {
      if (kinds[index] == HeaderName.COOKIE) {
        for (String pair : value(index).split(";", -1)) {
          String cookie = pair.strip();
          if (cookie.startsWith(name) && cookie.startsWith("=", name.length())) {
            values.add(cookie.substring(name.length() + 1));
          }
        }
      }
    }
    return values;
  }

  private String join(@Nullable String before, int index) {
    return before == null ? value(index) : before + ", " + value(index);
  }

  /** Returns whether a field that is a list contains a token. */
  public boolean hasToken(HeaderName name, String token) {
    String value = get(name);
    if (value == null) {
      return false;
    }
    for (String element : value.split(",", -1)) {
      if (element.strip().equalsIgnoreCase(token)) {
        return true;
      }
    }
    return false;
  }

  /** Returns a copy without the fields whose names match. */
  public Headers without(Predicate<String> isDropped) {
    Headers kept = new Headers(head);
    for (int index = 0; index < size; index++) {
      if (!isDropped.test(name(index))) {
        int at = OFFSETS_PER_FIELD * index;
        kept.add(offsets[at], offsets[at + 1], offsets[at + 2], offsets[at + 3]);
      }
    }
    return kept;
  }

  /** Returns the length of the head that contains the fields. */
  public int headBytes() {
    return head.length;
  }

  /** Copies the fields that may follow a body. */
  public void copyTrailers(HeadBytes out) {
    for (int index = 0; index < size; index++) {
      if (kinds[index].isInTrailers()) {
        copy(index, out);
      }
    }
  }
}
