package io.ashlar.examples.shop.platform;

import static java.nio.charset.StandardCharsets.UTF_8;

import jakarta.servlet.http.HttpServletRequest;
import java.net.URLEncoder;
import java.util.regex.Pattern;

/**
 * The page to which a login returns. It travels in the parameter {@code next}. Spring would keep it
 * in the session, which all tabs of a browser share.
 */
public final class NextPage {
  /** A path on this site. A browser would take two slashes, or a backslash, for another host. */
  private static final Pattern OWN_PATH = Pattern.compile("/(?![/\\\\])[!-~]{0,1000}");

  private NextPage() {}

  /** {@return the page that a request names, or an empty string if it names none of this site} */
  public static String of(HttpServletRequest request) {
    String next = request.getParameter("next");
    return next != null && OWN_PATH.matcher(next).matches() ? next : "";
  }

  /** {@return an address that passes on the page that a request names} */
  public static String passOn(String address, HttpServletRequest request) {
    return withNext(address, of(request));
  }

  /** Returns the address of the login form for a request that needs a user. */
  static String loginFor(HttpServletRequest request) {
    String query = request.getQueryString();
    String page = request.getRequestURI() + (query == null ? "" : "?" + query);
    return withNext(
        "/login",
        request.getMethod().equals("GET") && OWN_PATH.matcher(page).matches() ? page : "");
  }

  private static String withNext(String address, String page) {
    return page.isEmpty()
        ? address
        : address + (address.contains("?") ? "&" : "?") + "next=" + URLEncoder.encode(page, UTF_8);
  }
}
