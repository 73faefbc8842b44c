package io.ashlar.loadbalancer.proxy.relay;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ashlar.loadbalancer.proxy.config.ListenerConfig;
import io.ashlar.loadbalancer.proxy.log.Cause;
import io.ashlar.loadbalancer.proxy.message.BodyLength;
import io.ashlar.loadbalancer.proxy.message.HeadScanner;
import io.ashlar.loadbalancer.proxy.message.HeaderName;
import io.ashlar.loadbalancer.proxy.message.Headers;
import io.ashlar.loadbalancer.proxy.message.RequestHead;
import io.ashlar.loadbalancer.proxy.message.ResponseHead;
import io.ashlar.loadbalancer.proxy.message.Sender;
import io.ashlar.loadbalancer.proxy.route.Action;
import io.ashlar.loadbalancer.proxy.route.Route;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A response of the proxy itself.
 *
 * @param head without a length
 * @param body one character for each byte
 * @param cause the reason for an error
 * @param detail further information for the log
 */
record LocalResponse(ResponseHead head, String body, Cause cause, String detail) {
  /**
   * Matches NTLM credentials, including an NTLM message inside Negotiate ("TlRMTVNT" is the start
   * of "NTLMSSP" in Base64).
   */
  private static final Pattern NTLM = Pattern.compile("(?i)(^|,)\\s*(NTLM\\b|Negotiate +TlRMTVNT)");

  /**
   * Returns the response to a request that is rejected or needs no server, or null if it is to be
   * forwarded.
   */
  static @Nullable LocalResponse intercept(
      RequestContext context, Router router, ClientConnection session) {
    RequestHead request = context.request();
    Route route = context.route();
    Sender sender = context.sender();
    ProxyContext proxy = session.loop().context();
    if (!router.settings().limits().addresses().accepts(sender.client())
        || (route != null && !route.addresses().accepts(sender.client()))) {
      return error(Cause.ADDRESS_DENIED, "");
    }
    int httpsPort = session.listener().httpsPort();
    if (httpsPort != 0 && !sender.isSecure()) {
      if (request.host().isEmpty()) {
        return malformed(400, "the redirect to HTTPS needs a host");
      }
      int port = httpsPort == ListenerConfig.TLS_LISTENER ? proxy.tlsPort() : httpsPort;
      String target = request.target().equals("*") ? "/" : request.target();
      return redirect(308, "https://" + request.host() + (port == 443 ? "" : ":" + port) + target);
    }
    long waitNanos = router.acquire(route, sender);
    if (waitNanos != 0) {
      // Round up to whole seconds.
      return retryAfter(Cause.RATE_LIMITED, TimeUnit.NANOSECONDS.toSeconds(waitNanos - 1) + 1);
    }
    if (route == null) {
      return error(Cause.NO_ROUTE, "");
    }
    String via = request.headers().get(HeaderName.VIA);
    if (via != null && via.contains(proxy.name())) {
      return error(Cause.LOOP, "");
    }
    String credentials = request.headers().get(HeaderName.AUTHORIZATION);
    if (credentials != null && NTLM.matcher(credentials).find()) {
      return error(Cause.NTLM, "");
    }
    if (request.body().bytes() > route.maxBodyBytes()) {
      return bodyTooLarge(route);
    }
    return switch (route.action()) {
      // Browsers take a location that begins with two slashes for another host.
      case Action.Redirect redirect ->
          redirect(
              redirect.status(),
              redirect.location().expand(context).replaceFirst("^[/\\\\]{2,}", "/"));
      case Action.Respond fixed -> new LocalResponse(fixed.head(), fixed.body(), Cause.NONE, "");
      case Action.Forward _ ->
          request.maxForwards() == 0 ? asFinalRecipient(request.method()) : null;
    };
  }

  /** The proxy does not implement TRACE, which would reflect the request's credentials. */
  private static LocalResponse asFinalRecipient(String method) {
    ResponseHead head =
        method.equals("OPTIONS")
            ? ResponseHead.of(200, "")
            : ResponseHead.of(405, "Allow: OPTIONS\r\n");
    return new LocalResponse(head, "", Cause.NONE, "");
  }

  static LocalResponse error(Cause cause, String detail) {
    return text(cause.status(), "", cause.description(), cause, detail);
  }

  static LocalResponse retryAfter(Cause cause, long seconds) {
    return text(cause.status(), "Retry-After: " + seconds + "\r\n", cause.description(), cause, "");
  }

  static LocalResponse malformed(int status, String reason) {
    return text(status, "", reason, Cause.MALFORMED_REQUEST, reason);
  }

  static LocalResponse bodyTooLarge(Route route) {
    return error(Cause.BODY_TOO_LARGE, "maxBodySize is " + route.maxBodyBytes() + " bytes");
  }

  private static LocalResponse text(
      int status, String fields, String reason, Cause cause, String detail) {
    return new LocalResponse(
        ResponseHead.of(status, "Content-Type: text/plain\r\n" + fields),
        status + " " + reason + "\n",
        cause,
        detail);
  }

  private static LocalResponse redirect(int status, String location) {
    return location.length() > HeadScanner.MAX_BYTES
        ? malformed(414, "the location of the redirect is too long")
        : new LocalResponse(
            ResponseHead.of(status, "Location: " + location + "\r\n"), "", Cause.NONE, "");
  }

  /** Returns the length of the body that is sent for a method. */
  int sentBytes(String method) {
    return head.isBodiless(method) ? 0 : body.length();
  }

  /**
   * Writes the whole response. An HTTP/1.1 connection ends after an error, except for a rate limit.
   */
  void writeTo(ClientStream client, String method) {
    client.writeHead(
        head,
        head.isBodiless("GET") ? BodyLength.NONE : BodyLength.fixed(body.length()),
        cause != Cause.NONE && cause != Cause.RATE_LIMITED);
    if (sentBytes(method) > 0) {
      ByteBuf bytes = Unpooled.wrappedBuffer(body.getBytes(ISO_8859_1));
      client.writeBody(bytes, body.length());
      bytes.release();
    }
    client.end(Headers.NONE);
  }
}
