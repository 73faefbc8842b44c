package io.ashlar.loadbalancer.proxy.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.loadbalancer.proxy.message.HeaderName;
import io.ashlar.loadbalancer.proxy.message.MalformedMessageException;
import io.ashlar.loadbalancer.proxy.message.RequestTarget;
import io.ashlar.loadbalancer.proxy.message.ResponseHead;
import io.ashlar.loadbalancer.proxy.route.Action;
import io.ashlar.loadbalancer.proxy.route.AddressFilter;
import io.ashlar.loadbalancer.proxy.route.AddressRange;
import io.ashlar.loadbalancer.proxy.route.HeaderEdits;
import io.ashlar.loadbalancer.proxy.route.Route;
import io.ashlar.loadbalancer.proxy.route.RouteMatch;
import io.ashlar.loadbalancer.proxy.route.Template;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses routes, and rejects any route that would not behave as written. */
final class RouteParser {
  private static final List<String> ACTIONS = List.of("cluster", "clusters", "redirect", "respond");
  private static final List<String> FORWARDING_OPTIONS =
      List.of("rewriteHost", "requestHeaders", "responseTimeout", "retries");
  private static final Pattern HOST =
      Pattern.compile("(\\*\\.)?[\\w-]+(\\.[\\w-]+)*|\\[[0-9a-f:.]+]");

  private RouteParser() {}

  static List<Route> parse(
      ConfigSection file, Set<String> clusters, long timeoutNanos, long maxBodyBytes) {
    List<Route> routes = new ArrayList<>();
    // The indexes of earlier routes by host. Routes with a wildcard or no host are stored under "".
    // Only these, and routes with the same host, can shadow a later route.
    Map<String, List<Integer>> byHost = new HashMap<>();
    for (ConfigSection section : file.sections("routes", null)) {
      Route route = route(section, clusters, timeoutNanos, maxBodyBytes);
      List<String> hosts = route.match().hosts();
      List<Integer> candidates = new ArrayList<>(byHost.getOrDefault("", List.of()));
      if (!hosts.isEmpty()) {
        candidates.addAll(byHost.getOrDefault(hosts.get(0), List.of()));
      }
      for (int index : candidates) {
        if (routes.get(index).match().covers(route.match())) {
          throw new IllegalArgumentException(
              section.name()
                  + " can never match, because routes["
                  + index
                  + "] matches all its requests; put the more specific route first");
        }
      }
      for (String host : hosts.isEmpty() ? List.of("") : hosts) {
        byHost
            .computeIfAbsent(host.startsWith("*") ? "" : host, any -> new ArrayList<>())
            .add(routes.size());
      }
      routes.add(route);
    }
    if (routes.isEmpty()) {
      throw file.error("routes", "at least one route is needed");
    }
    return List.copyOf(routes);
  }

  private static Route route(
      ConfigSection section, Set<String> clusters, long timeoutNanos, long maxBodyBytes) {
    RouteMatch match = match(section);
    Action action = action(section, clusters);
    for (String option : FORWARDING_OPTIONS) {
      if (section.has(option) && !(action instanceof Action.Forward)) {
        throw section.error(option, "has no effect without a cluster");
      }
    }
    boolean stripsPrefix = section.parsed("stripPrefix", Values::flag);
    if (stripsPrefix && match.path().equals("/")) {
      throw section.error("stripPrefix", "needs a path to remove");
    }
    return new Route(
        match,
        action,
        stripsPrefix,
        section.optional("rewriteHost", Values::authority),
        edits(section, "requestHeaders"),
        edits(section, "responseHeaders"),
        section.is("timeout", "inherit")
            ? timeoutNanos
            : section.parsed("timeout", Values::timeout),
        // 0 means that the cluster's response timeout applies.
        section.is("responseTimeout", "inherit")
            ? 0
            : section.parsed("responseTimeout", Values::timeout),
        section.isNone("retries") ? 0 : section.number("retries", 0, 10),
        section.is("maxBodySize", "inherit")
            ? maxBodyBytes
            : section.parsed("maxBodySize", Values::size),
        addresses(section),
        section.optional("rateLimit", Values::rate));
  }

  static AddressFilter addresses(ConfigSection section) {
    if (section.has("allow") && section.isNone("allow")) {
      throw section.error("allow", "none is ambiguous; omit the option to allow all clients");
    }
    return new AddressFilter(
        section.list("allow", AddressRange::parse), section.list("deny", AddressRange::parse));
  }

  private static RouteMatch match(ConfigSection section) {
    boolean isExact = section.has("exactPath");
    if (isExact && section.has("path")) {
      throw section.error("exactPath", "cannot be combined with path");
    }
    return new RouteMatch(
        section.is("host", "") ? List.of() : section.list("host", RouteParser::host),
        section.parsed(isExact ? "exactPath" : "path", RouteParser::path),
        isExact,
        section.list("method", name -> Values.token(name).toUpperCase(Locale.ROOT)),
        section.map(
            "headers",
            name -> Values.token(name).toLowerCase(Locale.ROOT),
            RouteParser::utf8AsLatin1));
  }

  private static String host(String text) {
    String host = text.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    if (!HOST.matcher(host).matches()) {
      throw new IllegalArgumentException(
          "the value is not an ASCII name such as shop.example or *.example, without scheme and port; omit the option to match all hosts");
    }
    return host;
  }

  private static String path(String text) {
    if (!text.startsWith("/")) {
      throw new IllegalArgumentException("the value does not begin with a slash");
    }
    if (!text.matches("[^*?#;{}^$|\\p{Cntrl}]*") || text.contains("/:")) {
      throw new IllegalArgumentException(
          "the value is not a plain path; /api already matches all paths below it, and special characters must be percent-encoded");
    }
    try {
      RequestTarget.check("GET", text);
    } catch (MalformedMessageException e) {
      throw new IllegalArgumentException("the value can never match: " + e.getMessage(), e);
    }
    return RequestTarget.normalPath(utf8AsLatin1(text));
  }

  /** Returns a string with one character for each byte of its UTF-8 form. */
  private static String utf8AsLatin1(String text) {
    return new String(text.getBytes(UTF_8), ISO_8859_1);
  }

  private static Action action(ConfigSection section, Set<String> clusters) {
    if (ACTIONS.stream().filter(section::has).count() != 1) {
      throw new IllegalArgumentException(section.name() + " needs exactly one of " + ACTIONS);
    }
    ConfigSection redirect = section.section("redirect", "to");
    if (redirect != null) {
      int status = redirect.number("status", 301, 308);
      if (status >= 304 && status <= 306) {
        throw redirect.error("status", status + " is not 301, 302, 303, 307 or 308");
      }
      return new Action.Redirect(status, redirect.parsed("to", Template::new));
    }
    ConfigSection respond = section.section("respond", "status");
    if (respond != null) {
      return response(respond);
    }
    UnaryOperator<String> requireKnownCluster =
        name -> {
          if (!clusters.contains(name)) {
            throw new IllegalArgumentException(
                "there is no such cluster; the configured clusters are " + clusters);
          }
          return name;
        };
    if (section.has("cluster")) {
      return new Action.Forward(
          List.of(section.parsed("cluster", requireKnownCluster)), List.of(1));
    }
    Map<String, Integer> weights =
        section.map("clusters", requireKnownCluster, text -> Values.number(text, 0, 10_000));
    if (weights.values().stream().allMatch(weight -> weight == 0)) {
      throw section.error("clusters", "at least one weight must be above 0");
    }
    return new Action.Forward(List.copyOf(weights.keySet()), List.copyOf(weights.values()));
  }

  private static Action response(ConfigSection section) {
    int status = section.number("status", 200, 599);
    String body = section.parsed("body", RouteParser::utf8AsLatin1);
    String type =
        section.parsed(
            "contentType",
            text -> {
              if (!text.matches("[ -~]+")) {
                throw new IllegalArgumentException("the value is not a media type");
              }
              return text;
            });
    ResponseHead head =
        ResponseHead.of(status, body.isEmpty() ? "" : "Content-Type: " + type + "\r\n");
    if (head.isBodiless("GET") && !body.isEmpty()) {
      throw section.error("body", "the status " + status + " has no body");
    }
    return new Action.Respond(head, body);
  }

  private static HeaderEdits edits(ConfigSection route, String key) {
    ConfigSection section = route.section(key, null);
    if (section == null) {
      return HeaderEdits.NONE;
    }
    UnaryOperator<String> requireEditable =
        name -> {
          HeaderName kind = HeaderName.of(Values.token(name));
          if (kind == HeaderName.HOST) {
            throw new IllegalArgumentException("use rewriteHost to change Host");
          }
          if (kind.isFraming()
              || kind == HeaderName.SIMILAR
              || (kind == HeaderName.VIA && key.equals("requestHeaders"))) {
            throw new IllegalArgumentException(
                name + " is managed by the proxy, also for WebSocket connections; omit it");
          }
          return name;
        };
    Map<String, Template> set = section.map("set", requireEditable, Template::new);
    return new HeaderEdits(
        set,
        Stream.concat(set.keySet().stream(), section.list("remove", requireEditable).stream())
            .toList());
  }
}
