package io.ashlar.examples.shop.platform;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.regex.Pattern;
import org.springframework.context.annotation.Profile;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Component;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Stops DNS rebinding. Listening on loopback does not protect the demo's published passwords from a
 * web page that points its own host name at 127.0.0.1, but the browser then sends that name.
 */
@Component
@Profile("demo")
@Order(Ordered.HIGHEST_PRECEDENCE + 1)
class LocalHostsOnly extends OncePerRequestFilter {
  private static final Pattern LOCAL =
      Pattern.compile("(?i)(localhost|127\\.0\\.0\\.1|\\[::1])(:[0-9]+)?");

  @Override
  protected void doFilterInternal(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    // Not getServerName(), which a script could change with the header X-Forwarded-Host.
    if (LOCAL.matcher(String.valueOf(request.getHeader("Host"))).matches()) {
      chain.doFilter(request, response);
    } else {
      Problems.send(request, response, HttpStatus.FORBIDDEN, "Use the host name localhost.");
    }
  }
}
