package io.ashlar.examples.shop.accounts;

import static java.util.Objects.requireNonNull;

import io.ashlar.examples.shop.platform.Problems;
import io.ashlar.examples.shop.platform.Tokens;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.util.List;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.security.core.annotation.AuthenticationPrincipal;
import org.springframework.security.core.session.SessionInformation;
import org.springframework.security.core.session.SessionRegistry;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.security.oauth2.jwt.Jwt;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Users over REST. */
@RestController
@RequestMapping(path = "/api/v1", produces = MediaType.APPLICATION_JSON_VALUE)
@Tag(name = "Users")
class AccountApi {
  record Me(String email, List<String> roles) {}

  private final Accounts accounts;
  private final Grants grants;
  private final SessionRegistry sessions;

  AccountApi(Accounts accounts, Grants grants, SessionRegistry sessions) {
    this.accounts = accounts;
    this.grants = grants;
    this.sessions = sessions;
  }

  /** Responds from the token alone. */
  @GetMapping("/me")
  Me getMe(@AuthenticationPrincipal Jwt token) {
    return new Me(
        requireNonNull(token.getSubject()),
        requireNonNull(token.getClaimAsStringList(Tokens.ROLES)));
  }

  @PutMapping("/users/{email}/lock")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  @Operation(
      summary =
          "Ends a user's sessions and grants; after a 503, repeat it. Tokens expire within five minutes.")
  void lockUser(@PathVariable String email) {
    setLocked(email, true);
    UserDetails user = accounts.loadUserByUsername(email);
    grants.revokeAll(user.getUsername());
    sessions.getAllSessions(user, false).forEach(SessionInformation::expireNow);
  }

  @DeleteMapping("/users/{email}/lock")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void unlockUser(@PathVariable String email) {
    setLocked(email, false);
  }

  private void setLocked(String email, boolean locked) {
    if (!accounts.setLocked(email, locked)) {
      throw Problems.of(HttpStatus.NOT_FOUND, "There is no such user.");
    }
  }
}
