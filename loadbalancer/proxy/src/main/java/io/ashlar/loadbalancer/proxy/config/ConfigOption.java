package io.ashlar.loadbalancer.proxy.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An option of the configuration file. Names and defaults come from the table {@code options.md},
 * which is also the reference for users, so the two cannot disagree.
 *
 * @param path the option's position; {@code NAME} stands for any name, {@code []} for the items of
 *     a list
 * @param fallback the default, or null if the option is required
 */
public record ConfigOption(String path, @Nullable String fallback) {
  static final List<ConfigOption> ALL =
      reference().lines().skip(2).map(ConfigOption::parse).toList();

  private static ConfigOption parse(String row) {
    // A row is "| path | ... | default | ...", so cell 0 is empty.
    String[] cells = row.replace("`", "").split(" ?\\| ?", -1);
    return new ConfigOption(
        cells[1],
        switch (cells[3]) {
          case "required" -> null;
          case "empty" -> "";
          default -> cells[3];
        });
  }

  /** Returns the reference for users, as a Markdown table. */
  public static String reference() {
    try (InputStream table =
        Objects.requireNonNull(ConfigOption.class.getResourceAsStream("options.md"))) {
      return new String(table.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
