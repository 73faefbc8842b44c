package io.ashlar.examples.shop.platform;

import io.ashlar.resilience.bulkhead.Bulkhead;
import io.ashlar.resilience.bulkhead.Criticality;
import io.ashlar.resilience.limiter.KeyedLimiter;
import io.ashlar.resilience.limiter.RateLimitedException;
import io.ashlar.resilience.metrics.ResilienceMetrics;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.stereotype.Component;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Decides whether a request is served at all, before any work is spent on sessions or tokens. A
 * limit for each address stops a single client. The load shedder handles overload by many clients:
 * it serves a few requests at full speed and rejects the excess immediately.
 */
@Component
@Order(Ordered.HIGHEST_PRECEDENCE + 10)
class Admission extends OncePerRequestFilter {
  /** These paths hash a password, which takes as much time as hundreds of pages. */
  private static final Set<String> EXPENSIVE = Set.of("/login", "/register", "/oauth2/token");

  private static final int EXPENSIVE_PERMITS = 10;

  /**
   * The field that names the user, in each form that checks a password. A registration does, in
   * order to recognize a second submit.
   */
  private static final Map<String, String> USER_FIELDS =
      Map.of("/login", "username", "/register", "email");

  /** No account has a longer email address. */
  private static final int MAX_NAME_LENGTH = 200;

  private final KeyedLimiter addresses;
  private final KeyedLimiter logins;
  private final Bulkhead shedder;

  /**
   * Cached pages have their own bulkhead, so that requests that wait for a failed database cannot
   * displace cached pages.
   */
  private final Bulkhead cachedPages;

  Admission(ShopProperties.Limits limits, Bulkhead shedder, ResilienceMetrics metrics) {
    this.shedder = shedder;
    cachedPages =
        Bulkhead.builder(shedder.limit())
            .targetDelay(Duration.ofMillis(5))
            .name("cached-pages")
            .build();
    addresses = limits.address().limiter("address");
    logins = limits.login().limiter("login");
    metrics.keyedLimiter(addresses).keyedLimiter(logins).bulkhead(shedder).bulkhead(cachedPages);
  }

  @Override
  protected void doFilterInternal(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    try {
      // The servlet path is decoded and normalized, so an alternative encoding of a path cannot
      // evade a limit.
      String postPath = request.getMethod().equals("POST") ? request.getServletPath() : "";
      limit(request, postPath);
      HttpServletRequest received = ReceivedRequest.of(request); // A slow upload holds no permit.
      Bulkhead bulkhead = isCached(request) ? cachedPages : shedder;
      bulkhead.acquire(criticality(postPath));
      try {
        chain.doFilter(received, response);
      } finally {
        bulkhead.release();
      }
    } catch (RuntimeException e) {
      if (!Problems.sendIfExpected(request, response, e)) {
        throw e;
      }
    }
  }

  private void limit(HttpServletRequest request, String postPath) {
    String address = request.getRemoteAddr();
    int permits = EXPENSIVE.contains(postPath) ? EXPENSIVE_PERMITS : 1;
    long wait = addresses.request(address, permits, addresses.now());
    if (wait != 0) {
      throw new RateLimitedException(addresses.name(), permits, wait);
    }
    String userField = USER_FIELDS.get(postPath);
    if (userField != null) {
      // With the address in the key, an attacker cannot lock the real user out.
      logins.acquire(address + " " + keyOf(String.valueOf(request.getParameter(userField))));
    }
  }

  /** Truncates a name first, because converting it to lower case can take quadratic time. */
  private static String keyOf(String username) {
    String name = username.trim();
    return name.substring(0, Math.min(name.length(), MAX_NAME_LENGTH)).toLowerCase(Locale.ROOT);
  }

  private static boolean isCached(HttpServletRequest request) {
    String path = request.getServletPath();
    return path.startsWith("/products/")
        || path.startsWith("/assets/")
        || (path.equals("/") && request.getQueryString() == null);
  }

  private static Criticality criticality(String postPath) {
    if (postPath.startsWith("/webhooks/")) {
      return Criticality.CRITICAL;
    }
    return postPath.contains("/sales/") ? Criticality.SHEDDABLE : Criticality.NORMAL;
  }
}
