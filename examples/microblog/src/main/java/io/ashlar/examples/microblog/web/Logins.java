package io.ashlar.examples.microblog.web;

import static java.util.Objects.requireNonNull;

import io.ashlar.examples.microblog.platform.RequestException;
import io.ashlar.examples.microblog.social.Accounts;
import io.ashlar.examples.microblog.social.Sessions;
import io.ashlar.resilience.limiter.KeyedLimiter;
import io.ashlar.resilience.limiter.Limit;
import io.ashlar.resilience.limiter.Rate;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;

/** Sign-up, login and logout: with a cookie for browsers, and with a token for other clients. */
final class Logins {
  private final Accounts accounts;
  private final Sessions sessions;
  private final Views views;
  private final KeyedLimiter attemptsPerAddress =
      KeyedLimiter.builder(Limit.tokenBucket(Rate.perSecond(1), 30)).name("logins").build();
  private final KeyedLimiter passwordGuesses =
      KeyedLimiter.builder(Limit.tokenBucket(Rate.of(6, Duration.ofMinutes(1)), 10))
          .name("guesses")
          .build();

  /** Logs in or signs up with the credentials in a form, and returns the user's name. */
  @FunctionalInterface
  interface Admission {
    String admit(Visit visit) throws SQLException;
  }

  Logins(Services services, Views views) {
    accounts = services.accounts();
    sessions = services.sessions();
    this.views = views;
  }

  String signUp(Visit visit) throws SQLException {
    attemptsPerAddress.acquire(visit.address());
    try {
      accounts.create(nameOf(visit), visit.field("password"));
    } catch (RequestException e) {
      if (e.status() != 409 || !isRepeatedSignUp(visit)) {
        throw e;
      }
    }
    return nameOf(visit);
  }

  /** A second submit has the password of the first one, so it is as good as a login. */
  private boolean isRepeatedSignUp(Visit visit) throws SQLException {
    try {
      logIn(visit);
      return true;
    } catch (RequestException wrongPassword) {
      return false;
    }
  }

  String logIn(Visit visit) throws SQLException {
    attemptsPerAddress.acquire(visit.address());
    // With the address in the key, an attacker cannot cause an account lockout.
    passwordGuesses.acquire(visit.address() + " " + nameOf(visit));
    accounts.verify(nameOf(visit), visit.field("password"));
    return nameOf(visit);
  }

  private static String nameOf(Visit visit) {
    return Accounts.canonicalName(visit.field("name").strip());
  }

  /** Returns a token. It sets no cookie, so a forged request achieves nothing. */
  void withToken(Visit visit, Admission admission) throws IOException, SQLException {
    Views.json(visit, Map.of("token", sessions.open(admission.admit(visit))));
  }

  void withCookie(Visit visit, Admission admission) throws IOException, SQLException {
    visit.checkOrigin();
    try {
      String token = sessions.open(admission.admit(visit));
      endSession(visit); // The browser forgets it, so its user could never log it out.
      visit.setToken(token);
      Views.done(visit, visit.pageAfterLogin(), Map.of());
    } catch (RequestException e) {
      visit.http.status(e.status());
      showForm(visit, Map.of("error", requireNonNull(e.getMessage()), "typed", nameOf(visit)));
    }
  }

  void showForm(Visit visit, Map<String, String> data) throws IOException {
    boolean isNew = visit.http.path().startsWith("/signup");
    views.show(visit, "login", data, Map.of("title", isNew ? "Sign up" : "Log in", "new", isNew));
  }

  void logOut(Visit visit) throws IOException {
    visit.checkOrigin();
    endSession(visit);
    visit.becomeGuest();
    Views.done(visit, "/", Map.of());
  }

  private void endSession(Visit visit) {
    if (visit.userOrNull() != null) {
      sessions.close(visit.token());
    }
  }
}
