package io.ashlar.examples.launcher;

import static java.util.Objects.requireNonNull;

import java.io.InputStream;
import java.util.Map;

/** The stylesheet, the script and the icon that the sites of all examples share. */
public final class Assets {
  /**
   * The content type of each file, by the name under which a site serves it below {@code /assets}.
   */
  public static final Map<String, String> TYPES =
      Map.of("ashlar.css", "text/css", "forms.js", "text/javascript", "icon.svg", "image/svg+xml");

  private Assets() {}

  /** {@return the content of a file, as a stream that the caller closes} */
  public static InputStream open(String name) {
    return requireNonNull(Assets.class.getResourceAsStream("static/assets/" + name), name);
  }
}
