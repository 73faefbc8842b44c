package io.ashlar.capacity.planner;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** Finds the models in this module's jar. */
final class ModelFiles {
  static final Map<String, String> MODELS = models();

  private ModelFiles() {}

  private static Map<String, String> models() {
    Map<String, String> models = new LinkedHashMap<>();
    models.put("microblog", "a micro-blog with 200 million daily users");
    models.put("microblog-classic", "the same with the arithmetic as commonly taught");
    models.put("cdn", "images and video for the whole world, with and without a CDN");
    models.put("e-commerce", "the load of a shop with a million daily users");
    return Collections.unmodifiableMap(models);
  }

  /** Reads a file of this module's jar. */
  static String shipped(String name) {
    // A plain name only: a caller must not read other resources.
    InputStream found =
        name.matches("[a-z-]+\\.yaml") ? ModelFiles.class.getResourceAsStream(name) : null;
    if (found == null) {
      throw new IllegalArgumentException(
          "no file and no shipped model is called '"
              + name.replaceFirst("\\.yaml$", "")
              + "'; the shipped models are "
              + String.join(", ", MODELS.keySet()));
    }
    try (found) {
      return new String(found.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException("resource=" + name, e);
    }
  }
}
