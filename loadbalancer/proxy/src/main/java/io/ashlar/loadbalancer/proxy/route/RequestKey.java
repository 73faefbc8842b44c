package io.ashlar.loadbalancer.proxy.route;

import io.ashlar.loadbalancer.proxy.message.HeadParser;
import io.ashlar.loadbalancer.proxy.message.RequestHead;
import org.jspecify.annotations.Nullable;

/**
 * The part of a request by which policies such as {@code ring} choose a server.
 *
 * @param source where the key comes from
 * @param header the name of the header if it comes from one, otherwise empty
 */
public record RequestKey(Source source, String header) {
  public enum Source {
    NONE,
    CLIENT,
    PATH,
    HEADER
  }

  /** Parses {@code none}, {@code client}, {@code path} or {@code header NAME}. */
  public static RequestKey parse(String text) {
    return switch (text) {
      case "none" -> new RequestKey(Source.NONE, "");
      case "client" -> new RequestKey(Source.CLIENT, "");
      case "path" -> new RequestKey(Source.PATH, "");
      default -> {
        String header =
            text.startsWith("header ") ? text.substring("header ".length()).strip() : "";
        if (!HeadParser.isToken(header)) {
          throw new IllegalArgumentException("the value is not none, client, path or header NAME");
        }
        yield new RequestKey(Source.HEADER, header);
      }
    };
  }

  /** Returns the key of a request, or null if it has none. */
  public @Nullable String of(RequestHead request, String client) {
    return switch (source) {
      case NONE -> null;
      case CLIENT -> client;
      case PATH -> request.path();
      case HEADER -> request.headers().get(header);
    };
  }
}
