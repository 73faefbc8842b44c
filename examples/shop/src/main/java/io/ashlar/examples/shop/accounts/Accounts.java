package io.ashlar.examples.shop.accounts;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.security.core.userdetails.UsernameNotFoundException;
import org.springframework.security.crypto.password.PasswordEncoder;
import org.springframework.stereotype.Repository;

/** The table of users. A user's name is a mail address in lower case. */
@Repository
class Accounts implements UserDetailsService {
  record Account(String email, String name, String password, boolean admin, boolean locked) {
    /** Returns the roles of this user that a client with some scopes may exercise. */
    List<String> roles(Set<String> scopes) {
      List<String> roles = new ArrayList<>();
      if (scopes.contains("shop")) {
        roles.add("CUSTOMER");
      }
      if (admin && scopes.contains("admin")) {
        roles.add("ADMIN");
      }
      return roles;
    }
  }

  private final JdbcClient jdbc;
  private final PasswordEncoder passwords;

  Accounts(JdbcClient jdbc, PasswordEncoder passwords) {
    this.jdbc = jdbc;
    this.passwords = passwords;
  }

  Optional<Account> find(String email) {
    return jdbc.sql("SELECT * FROM account WHERE email = lower(?)")
        .param(email)
        .query(Account.class)
        .optional();
  }

  /** Returns false if the address is taken. */
  boolean register(String email, String name, String password, boolean admin) {
    return jdbc.sql("INSERT INTO account VALUES (lower(?), ?, ?, ?, false) ON CONFLICT DO NOTHING")
            .params(email, name, requireNonNull(passwords.encode(password)), admin)
            .update()
        == 1;
  }

  /** Returns whether exactly this account exists, as it does when a form is submitted twice. */
  boolean exists(String email, String name, String password) {
    return find(email)
        .filter(account -> account.name().equals(name))
        .filter(account -> passwords.matches(password, account.password()))
        .isPresent();
  }

  /** Returns false if there is no such user. */
  boolean setLocked(String email, boolean locked) {
    return jdbc.sql("UPDATE account SET locked = ? WHERE email = lower(?)")
            .params(locked, email)
            .update()
        == 1;
  }

  @Override
  public UserDetails loadUserByUsername(String email) {
    Account account =
        find(email.replace('\0', ' '))
            .orElseThrow(() -> new UsernameNotFoundException("unknown user"));
    return User.withUsername(account.email())
        .password(account.password())
        .roles("CUSTOMER")
        .accountLocked(account.locked())
        .build();
  }
}
