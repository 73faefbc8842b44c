package io.ashlar.examples.shop.orders;

import io.ashlar.examples.shop.platform.Problems;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.core.Ordered;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.security.oauth2.jwt.JwtDecoder;
import org.springframework.security.oauth2.jwt.JwtException;
import org.springframework.stereotype.Component;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Rejects purchases while a sale is known to be sold out, before any time is spent in Spring
 * Security, Spring MVC or Redis. It never grants access by itself. Buyers who hold a unit pass, so
 * that a retry finds its order.
 */
@Component
class SoldOutFilter extends OncePerRequestFilter implements Ordered {
  static final String SOLD_OUT = "Sold out. Until the sale ends, unpaid units return.";

  private static final Pattern PURCHASE = Pattern.compile("/api/v1/sales/([^/]+)/orders");
  private static final String BEARER = "Bearer ";

  private final SaleGate gate;
  private final JwtDecoder tokens;

  SoldOutFilter(SaleGate gate, JwtDecoder tokens) {
    this.gate = gate;
    this.tokens = tokens;
  }

  /** Runs after the rate limits and the load shedder, and before Spring's security filters. */
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE + 20;
  }

  @Override
  protected void doFilterInternal(
      HttpServletRequest request, HttpServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    if (request.getMethod().equals("POST") && isTooLate(request)) {
      Problems.write(response, HttpStatus.CONFLICT, SOLD_OUT);
    } else {
      chain.doFilter(request, response);
    }
  }

  private boolean isTooLate(HttpServletRequest request) {
    Matcher path = PURCHASE.matcher(request.getServletPath());
    Set<String> holders = path.matches() ? gate.holdersIfSoldOut(path.group(1)) : null;
    String credentials = request.getHeader(HttpHeaders.AUTHORIZATION);
    if (holders == null || credentials == null || !credentials.startsWith(BEARER)) {
      return false;
    }
    try {
      // Without the signature check, a forged token would reveal who has bought.
      return !holders.contains(tokens.decode(credentials.substring(BEARER.length())).getSubject());
    } catch (JwtException invalid) {
      return false; // Spring Security responds.
    }
  }
}
