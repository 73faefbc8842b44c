package io.ashlar.loadbalancer.proxy.relay;

import io.ashlar.loadbalancer.proxy.config.Settings;
import io.ashlar.loadbalancer.proxy.message.BodyLength;
import io.ashlar.loadbalancer.proxy.message.HeadBytes;
import io.ashlar.loadbalancer.proxy.message.HeadParser;
import io.ashlar.loadbalancer.proxy.message.HeaderName;
import io.ashlar.loadbalancer.proxy.message.Headers;
import io.ashlar.loadbalancer.proxy.message.HttpDate;
import io.ashlar.loadbalancer.proxy.message.RequestHead;
import io.ashlar.loadbalancer.proxy.message.ResponseHead;
import io.ashlar.loadbalancer.proxy.message.Sender;
import io.ashlar.loadbalancer.proxy.route.HeaderEdits;
import io.ashlar.loadbalancer.proxy.route.Route;
import io.ashlar.loadbalancer.proxy.route.Template;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A request with its origin, its identity and its route. It writes the header fields that the proxy
 * sends.
 *
 * <p>Hop-by-hop fields are not passed on. Fields for which the proxy is responsible are written
 * once, from its own knowledge. Both protocols use the same lines: HTTP/2 converts them afterwards.
 */
final class RequestContext implements Template.Values {
  private static final int MAX_ID_LENGTH = 128;

  /** The index of the digit of a {@code traceparent} whose lowest bit means "sampled". */
  private static final int SAMPLED_FLAG_INDEX = 54;

  // A traceparent is "version-traceId-parentId-flags", with 2, 32, 16 and 2 hexadecimal digits.
  private static final int TRACE_ID_START = 3;
  private static final int TRACE_ID_END = TRACE_ID_START + 32;

  private static final Pattern TRACEPARENT =
      Pattern.compile(
          "(?!ff)[0-9a-f]{2}-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}(-.*)?");

  private final RequestHead request;
  private final Sender sender;
  private final Settings settings;
  private final @Nullable Route route;

  /**
   * With {@link #idLow}, a random 128-bit id. It is the request id unless the client has sent one,
   * and the trace id if the proxy starts a trace.
   */
  private final long idHigh = ThreadLocalRandom.current().nextLong();

  private final long idLow = ThreadLocalRandom.current().nextLong();

  /** The client's {@code traceparent} once it is checked; empty if it has no valid one. */
  private @Nullable String sentTrace;

  RequestContext(RequestHead request, Sender peer, Settings settings, @Nullable Route route) {
    this.request = request;
    this.sender = settings.trustedProxies().sender(request.headers(), peer);
    this.settings = settings;
    this.route = route;
  }

  @Override
  public RequestHead request() {
    return request;
  }

  @Override
  public Sender sender() {
    return sender;
  }

  @Nullable Route route() {
    return route;
  }

  @Override
  public String target() {
    return route == null ? request.target() : route.target(request.target());
  }

  @Override
  public String requestId() {
    String sent = sentId();
    return sent == null
        ? HexFormat.of().toHexDigits(idHigh) + HexFormat.of().toHexDigits(idLow)
        : sent;
  }

  private @Nullable String sentId() {
    String id = request.headers().get(HeaderName.X_REQUEST_ID);
    return id != null && id.length() <= MAX_ID_LENGTH && HeadParser.isToken(id) ? id : null;
  }

  /**
   * Writes the fields of the request to a server.
   *
   * @param authority the host that the server gets
   * @param version the client's HTTP version
   * @param via the name of this proxy
   */
  void writeRequestFields(HeadBytes out, String authority, String version, String via) {
    Headers headers = request.headers();
    HeaderEdits edits = route == null ? HeaderEdits.NONE : route.requestHeaders();
    String strippedPrefix = route != null && route.stripPrefix() ? route.prefix() : null;
    boolean startsTrace = startsTrace();
    int maxForwards = request.maxForwards();
    Set<String> hopByHop = hopByHop(headers);
    for (int index = 0; index < headers.size(); index++) {
      HeaderName name = headers.kind(index);
      boolean isReplaced =
          (startsTrace
                  && (name == HeaderName.TRACEPARENT
                      || headers.name(index).equalsIgnoreCase("tracestate")))
              || (maxForwards > 0 && name == HeaderName.MAX_FORWARDS)
              || (strippedPrefix != null && name == HeaderName.X_FORWARDED_PREFIX);
      if (name.isInRequests(sender.isTrusted())
          && !isReplaced
          && !isListed(headers, index, hopByHop)
          && !edits.drops(headers, index)) {
        headers.copy(index, out);
      }
    }
    String original = request.authority().isEmpty() ? authority : request.authority();
    writeOrigin(out, edits, Objects.requireNonNullElse(sender.host(), original));
    if (strippedPrefix != null && !edits.drops("X-Forwarded-Prefix")) {
      String outer = sender.isTrusted() ? headers.get(HeaderName.X_FORWARDED_PREFIX) : null;
      out.field("X-Forwarded-Prefix", outer == null ? strippedPrefix : outer + strippedPrefix);
    }
    if (maxForwards > 0 && !edits.drops("Max-Forwards")) {
      out.field("Max-Forwards", Integer.toString(maxForwards - 1));
    }
    if (!edits.drops("X-Request-Id")) {
      String sent = sentId();
      out.text("X-Request-Id: ");
      (sent == null ? out.hex(idHigh).hex(idLow) : out.text(sent)).text("\r\n");
    }
    if (startsTrace) {
      out.field("traceparent", newTrace());
    }
    appendReceivedValue(out.text("Via: "), HeaderName.VIA, true)
        .text(version)
        .text(" ")
        .text(via)
        .text("\r\n");
    edits.write(out, this);
  }

  /** Returns the {@code traceparent} of the request, which the proxy may have created, or "". */
  String traceparent() {
    return startsTrace() ? newTrace() : sentTrace();
  }

  /** Returns the id of the request's trace if that is sampled, otherwise null. */
  @Nullable String sampledTraceId() {
    String trace = traceparent();
    return !trace.isEmpty() && Character.digit(trace.charAt(SAMPLED_FLAG_INDEX), 16) % 2 == 1
        ? trace.substring(TRACE_ID_START, TRACE_ID_END)
        : null;
  }

  private boolean startsTrace() {
    return settings.traceSampling() >= 0
        && sentTrace().isEmpty()
        && (route == null || !route.requestHeaders().drops("traceparent"));
  }

  /** Derives the trace from the request's id, so that all attempts agree. */
  private String newTrace() {
    // The top 53 bits of the random id give a uniform double in [0, 1).
    boolean isSampled = (idLow >>> 11) * 0x1p-53 < settings.traceSampling();
    HexFormat hex = HexFormat.of();
    return "00-"
        + hex.toHexDigits(idHigh)
        + hex.toHexDigits(idLow)
        + "-"
        + hex.toHexDigits(idHigh | 1)
        + (isSampled ? "-01" : "-00");
  }

  private String sentTrace() {
    String trace = sentTrace;
    if (trace == null) {
      String sent = request.headers().get(HeaderName.TRACEPARENT);
      trace = sent != null && TRACEPARENT.matcher(sent).matches() ? sent : "";
      sentTrace = trace;
    }
    return trace;
  }

  /** Writes from where and for which host the request was sent. */
  private void writeOrigin(HeadBytes out, HeaderEdits edits, String host) {
    if (!edits.drops("X-Forwarded-For")) {
      appendReceivedValue(
              out.text("X-Forwarded-For: "), HeaderName.X_FORWARDED_FOR, sender.isTrusted())
          .text(sender.peer())
          .text("\r\n");
    }
    if (!edits.drops("X-Forwarded-Host")) {
      out.field("X-Forwarded-Host", host);
    }
    if (!edits.drops("X-Forwarded-Proto")) {
      out.field("X-Forwarded-Proto", sender.scheme());
    }
    // An incoming Forwarded header is never kept, because most trusted proxies pass it on from
    // their clients unchecked. Frameworks prefer this header, so it is omitted if it could
    // contradict an X-Forwarded header that the route changes.
    if (!edits.drops("Forwarded")
        && !edits.drops("X-Forwarded-For")
        && !edits.drops("X-Forwarded-Host")
        && !edits.drops("X-Forwarded-Proto")) {
      boolean isIpv6 = sender.client().indexOf(':') >= 0;
      out.text(isIpv6 ? "Forwarded: for=\"[" : "Forwarded: for=").text(sender.client());
      out.text(isIpv6 ? "]\";host=\"" : ";host=\"").text(host);
      out.text("\";proto=").text(sender.scheme()).text("\r\n");
    }
  }

  /** Appends the value that the request has for a list header, and a comma, if {@code isKept}. */
  private HeadBytes appendReceivedValue(HeadBytes out, HeaderName name, boolean isKept) {
    String previous = isKept ? request.headers().get(name) : null;
    return previous == null || previous.isEmpty() ? out : out.text(previous).text(", ");
  }

  /** Writes the fields of a response to the client, including its length if that is known. */
  void writeResponseFields(HeadBytes out, ResponseHead head, BodyLength body) {
    Headers headers = head.headers();
    HeaderEdits edits =
        route == null || head.isInterim() ? HeaderEdits.NONE : route.responseHeaders();
    Set<String> hopByHop = hopByHop(headers);
    // These responses state the length of a body that they do not have.
    boolean keepsLength =
        head.status() == 304 || (head.status() >= 200 && request.method().equals("HEAD"));
    for (int index = 0; index < headers.size(); index++) {
      HeaderName name = headers.kind(index);
      boolean isKept =
          name == HeaderName.CONTENT_LENGTH ? keepsLength : !isListed(headers, index, hopByHop);
      if (isKept && name.isInResponses() && !edits.drops(headers, index)) {
        headers.copy(index, out);
      }
    }
    // Caches compute a response's age from it (RFC 9110, section 6.6.1).
    if (head.status() >= 200 && headers.count(HeaderName.DATE) == 0 && !edits.drops("Date")) {
      out.field("Date", HttpDate.now());
    }
    edits.write(out, this);
    body.writeLength(out);
  }

  /** Returns the fields that the sender has declared as hop-by-hop. */
  private static Set<String> hopByHop(Headers headers) {
    String connection = headers.get(HeaderName.CONNECTION);
    if (connection == null || connection.equalsIgnoreCase("keep-alive")) {
      return Set.of();
    }
    Set<String> listed = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    for (String name : connection.split(",", -1)) {
      listed.add(name.strip());
    }
    return Collections.unmodifiableSet(listed);
  }

  private static boolean isListed(Headers headers, int index, Set<String> listed) {
    return !listed.isEmpty() && listed.contains(headers.name(index));
  }
}
