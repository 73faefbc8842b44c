package io.ashlar.network.name;

import java.util.Objects;
import java.util.regex.Pattern;

/** Checks the names of nodes, clusters and services. */
public final class Names {
  private static final Pattern NAME = Pattern.compile("[^\\s=,#\\p{Cc}\\p{Cs}]{1,200}");

  private Names() {}

  /**
   * Checks a name.
   *
   * @param option the option's name, for the error message
   * @param name from 1 to 200 Unicode characters, none of which is a space, {@code =}, {@code ,} or
   *     {@code #}
   * @return the name
   * @throws IllegalArgumentException if the name is not valid
   */
  public static String require(String option, String name) {
    if (!NAME.matcher(Objects.requireNonNull(name, option)).matches()) {
      throw new IllegalArgumentException(
          option
              + "="
              + name
              + ", must be a name of 1 to 200 Unicode characters without spaces, = , or #");
    }
    return name;
  }
}
