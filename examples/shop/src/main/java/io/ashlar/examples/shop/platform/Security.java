package io.ashlar.examples.shop.platform;

import static java.util.Objects.requireNonNullElse;
import static org.springframework.http.HttpMethod.GET;
import static org.springframework.http.HttpMethod.POST;

import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.security.authentication.InternalAuthenticationServiceException;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.annotation.web.configurers.AbstractHttpConfigurer;
import org.springframework.security.config.http.SessionCreationPolicy;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.AuthenticationException;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.core.session.SessionRegistry;
import org.springframework.security.oauth2.server.resource.web.BearerTokenAuthenticationEntryPoint;
import org.springframework.security.web.AuthenticationEntryPoint;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.access.AccessDeniedHandler;
import org.springframework.security.web.authentication.SavedRequestAwareAuthenticationSuccessHandler;

/** The access rules: tokens for the API, nothing for the shop window, sessions for the rest. */
@Configuration(proxyBeanMethods = false)
class Security {
  /** Paths that are the same for all visitors, or that check their callers themselves. */
  static final String[] PUBLIC = {
    "/",
    "/products/**",
    "/sales/**",
    "/assets/**",
    "/error",
    "/webhooks/**",
    "/actuator/**",
    "/openapi/**",
    "/swagger-ui/**",
    "/swagger-ui.html",
    "/favicon.ico"
  };

  private static final String CONTENT_POLICY =
      "default-src 'self'; img-src 'self' data:; style-src 'self' 'unsafe-inline'";

  @Bean
  @Order(2)
  SecurityFilterChain api(HttpSecurity http) {
    BearerTokenAuthenticationEntryPoint challenge = new BearerTokenAuthenticationEntryPoint();
    AuthenticationEntryPoint unauthorized =
        (request, response, failure) -> {
          challenge.commence(request, response, failure);
          Problems.send(request, response, HttpStatus.UNAUTHORIZED, "A valid token is required.");
        };
    AccessDeniedHandler forbidden =
        (request, response, failure) ->
            Problems.send(request, response, HttpStatus.FORBIDDEN, "The token lacks a role.");
    return stateless(http)
        .securityMatcher("/api/**")
        .authorizeHttpRequests(rules ->
            rules
                .requestMatchers(GET, "/api/*/products/**", "/api/v1/sales/*")
                .permitAll()
                .requestMatchers(HttpMethod.HEAD, "/api/*/products/**")
                .permitAll()
                .requestMatchers("/api/*/products/**")
                .hasAnyAuthority("ROLE_ADMIN", "SCOPE_catalog")
                .requestMatchers(POST, "/api/v1/sales/*/orders")
                .hasRole("CUSTOMER")
                .requestMatchers("/api/v1/sales/**", "/api/v1/users/**")
                .hasRole("ADMIN")
                .anyRequest()
                .hasRole("CUSTOMER"))
        .oauth2ResourceServer(server ->
            server
                .jwt(jwt -> jwt.jwtAuthenticationConverter(Tokens.authorities()))
                .authenticationEntryPoint(unauthorized)
                .accessDeniedHandler(forbidden))
        .exceptionHandling(
            errors -> errors.authenticationEntryPoint(unauthorized).accessDeniedHandler(forbidden))
        .build();
  }

  @Bean
  @Order(3)
  SecurityFilterChain publicPages(HttpSecurity http) {
    return stateless(http).securityMatcher(PUBLIC).build();
  }

  @Bean
  @Order(4)
  SecurityFilterChain pages(HttpSecurity http, SessionRegistry registry) {
    return withHeaders(http)
        .csrf(csrf -> csrf.ignoringRequestMatchers(Security::isOwnLoginOrLogout))
        .requestCache(AbstractHttpConfigurer::disable)
        .authorizeHttpRequests(rules ->
            rules
                .requestMatchers("/login", "/register", "/session")
                .permitAll()
                .anyRequest()
                .authenticated())
        .formLogin(login ->
            login
                .loginPage("/login")
                .successHandler(Security::onLogin)
                .failureHandler(Security::onFailedLogin))
        .exceptionHandling(errors ->
            errors
                .authenticationEntryPoint(
                    (request, response, _) -> response.sendRedirect(NextPage.loginFor(request)))
                .accessDeniedHandler(Security::onInvalidForm))
        .sessionManagement(sessions ->
            sessions
                .sessionFixation(fixation -> fixation.changeSessionId())
                .maximumSessions(-1)
                .sessionRegistry(registry)
                .expiredUrl("/login?expired"))
        .build();
  }

  /**
   * A login in another tab makes the token of a form obsolete. To log in or out, it is enough that
   * the browser vouches for the form's origin, in a header that no page can set.
   */
  private static boolean isOwnLoginOrLogout(HttpServletRequest request) {
    return List.of("/login", "/logout").contains(request.getRequestURI())
        && "same-origin".equals(request.getHeader("Sec-Fetch-Site"));
  }

  private static void onLogin(
      HttpServletRequest request, HttpServletResponse response, Authentication user)
      throws IOException, ServletException {
    if (NextPage.of(request).isEmpty()) { // Only an OAuth flow saves its request in the session.
      new SavedRequestAwareAuthenticationSuccessHandler()
          .onAuthenticationSuccess(request, response, user);
    } else {
      response.sendRedirect(NextPage.of(request));
    }
  }

  private static void onFailedLogin(
      HttpServletRequest request, HttpServletResponse response, AuthenticationException failure)
      throws IOException {
    if (failure instanceof InternalAuthenticationServiceException) {
      throw failure; // Do not report an outage as a wrong password.
    }
    String email = requireNonNullElse(request.getParameter("username"), "");
    request.getSession().setAttribute("typedEmail", email.length() > 200 ? "" : email);
    response.sendRedirect(NextPage.passOn("/login?error", request));
  }

  private static void onInvalidForm(
      HttpServletRequest request, HttpServletResponse response, AccessDeniedException failure)
      throws IOException {
    if (SecurityContextHolder.getContext().getAuthentication() == null) {
      response.sendRedirect(NextPage.passOn("/login?expired", request));
    } else {
      Problems.send(
          request, response, HttpStatus.FORBIDDEN, "This form has expired. Load its page again.");
    }
  }

  /**
   * Disables sessions and CSRF protection. No cookie authenticates these requests, so they cannot
   * be forged.
   */
  private static HttpSecurity stateless(HttpSecurity http) {
    return withHeaders(http)
        .csrf(AbstractHttpConfigurer::disable)
        .logout(AbstractHttpConfigurer::disable)
        .requestCache(AbstractHttpConfigurer::disable)
        .sessionManagement(
            sessions -> sessions.sessionCreationPolicy(SessionCreationPolicy.STATELESS));
  }

  private static HttpSecurity withHeaders(HttpSecurity http) {
    return http.headers(headers ->
        headers
            .frameOptions(frames -> frames.deny())
            // Browsers would insist on HTTPS for every port of localhost.
            .httpStrictTransportSecurity(hsts ->
                hsts.requestMatcher(
                    request -> request.isSecure() && !request.getServerName().equals("localhost")))
            .contentSecurityPolicy(policy -> policy.policyDirectives(CONTENT_POLICY)));
  }
}
