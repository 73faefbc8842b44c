package io.ashlar.loadbalancer.proxy.route;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.loadbalancer.proxy.message.RequestHead;
import io.ashlar.loadbalancer.proxy.message.Sender;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A header value or a URL with placeholders such as {@code {host}}. Immutable. */
public final class Template {
  /** The values of the placeholders for one request. None contains a control character. */
  public interface Values {
    RequestHead request();

    Sender sender();

    /** Returns path and query as the server gets them. */
    String target();

    String requestId();
  }

  private static final Pattern PLACEHOLDER = Pattern.compile("\\{([A-Za-z][\\w.]*)}");
  private static final Pattern NGINX_VARIABLE =
      Pattern.compile("\\$(host|scheme|uri|args|(remote|request|http|proxy|server)_[a-z_]+)\\b");
  private static final Map<String, Function<Values, String>> PLACEHOLDERS =
      Map.of(
          "client", values -> values.sender().client(),
          "scheme", values -> values.sender().scheme(),
          "host", values -> values.request().host(),
          "target", Values::target,
          "requestId", Values::requestId);

  private final List<Function<Values, String>> parts = new ArrayList<>();

  /** Parses a template. Characters beyond ASCII are sent as UTF-8. */
  public Template(String text) {
    if (text.chars().anyMatch(c -> c < ' ' || c == 127)) {
      throw new IllegalArgumentException("the value contains a control character");
    }
    if (NGINX_VARIABLE.matcher(text).find()) {
      throw unsupportedSyntax("a variable of nginx");
    }
    Matcher placeholder = PLACEHOLDER.matcher(text);
    int end = 0;
    while (placeholder.find()) {
      Function<Values, String> value = PLACEHOLDERS.get(placeholder.group(1));
      if (value == null) {
        throw unsupportedSyntax("an unknown placeholder");
      }
      addLiteral(text.substring(end, placeholder.start()));
      parts.add(value);
      end = placeholder.end();
    }
    addLiteral(text.substring(end));
  }

  private static IllegalArgumentException unsupportedSyntax(String problem) {
    return new IllegalArgumentException(
        "the value contains "
            + problem
            + "; use {client}, {scheme}, {host}, {target} or {requestId}");
  }

  private void addLiteral(String text) {
    if (!text.isEmpty()) {
      String bytes = new String(text.getBytes(UTF_8), ISO_8859_1);
      parts.add(values -> bytes);
    }
  }

  public String expand(Values values) {
    if (parts.size() == 1) {
      return parts.get(0).apply(values);
    }
    StringBuilder text = new StringBuilder();
    parts.forEach(part -> text.append(part.apply(values)));
    return text.toString();
  }
}
