package io.ashlar.examples.shop.accounts;

import io.ashlar.examples.shop.platform.NextPage;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.validation.Valid;
import jakarta.validation.constraints.Email;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Size;
import java.security.Principal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.security.web.savedrequest.HttpSessionRequestCache;
import org.springframework.security.web.savedrequest.SavedRequest;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.validation.BindingResult;
import org.springframework.validation.FieldError;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.SessionAttribute;
import org.springframework.web.servlet.ModelAndView;

/** Registration, the login form, and the user's own page. */
@Controller
class AccountPages {

  /** The fields that a visitor may set. A role is not among them. */
  record Registration(
      @NotBlank @Email @Size(max = Registration.MAX_EMAIL_LENGTH) String email,
      @NotBlank @Size(max = 100) String name,
      @NotNull @Size(min = 8, message = "must have at least 8 characters") String password) {
    static final int MAX_EMAIL_LENGTH = 200;

    /**
     * Truncates an address that is far too long, so that {@code @Size} still rejects it. The
     * validator checks {@code @Email} too, whose normalization can take quadratic time.
     */
    Registration {
      if (email != null && email.length() > MAX_EMAIL_LENGTH) {
        email = email.substring(0, MAX_EMAIL_LENGTH + 1);
      }
    }
  }

  private final Accounts accounts;

  AccountPages(Accounts accounts) {
    this.accounts = accounts;
  }

  @GetMapping("/login")
  String login(
      @RequestParam Map<String, String> query,
      @SessionAttribute(required = false) @Nullable String typedEmail,
      HttpServletRequest request,
      HttpServletResponse response,
      Model model) {
    // After the login, an OAuth flow continues on the site of its client.
    SavedRequest flow = new HttpSessionRequestCache().getRequest(request, response);
    model.addAttribute("forClient", flow != null && NextPage.of(request).isEmpty());
    model.addAttribute("next", NextPage.of(request));
    model.addAttribute("register", NextPage.passOn("/register", request));
    model.addAttribute("email", query.containsKey("error") ? typedEmail : null);
    for (String notice : List.of("error", "expired", "logout", "registered")) {
      model.addAttribute(notice, query.containsKey(notice));
    }
    return "login";
  }

  @GetMapping("/register")
  String form(HttpServletRequest request, Model model) {
    model.addAttribute("next", NextPage.of(request));
    return "register";
  }

  @PostMapping("/register")
  ModelAndView register(
      @Valid Registration form, BindingResult result, HttpServletRequest request) {
    List<String> errors = new ArrayList<>();
    for (FieldError error : result.getFieldErrors()) {
      errors.add("The " + error.getField() + " " + error.getDefaultMessage() + ".");
    }
    if (errors.isEmpty()) {
      if (!AccountsPart.fitsBcrypt(form.password())) {
        errors.add(
            "This password is too long. It can have 72 characters, and fewer if it has accents, emoji or other alphabets.");
      } else if (accounts.register(form.email(), form.name(), form.password(), /* admin= */ false)
          || accounts.exists(form.email(), form.name(), form.password())) {
        return new ModelAndView("redirect:" + NextPage.passOn("/login?registered", request));
      } else {
        errors.add("This email is already registered.");
      }
    }
    return new ModelAndView(
        "register",
        Map.of("form", form, "errors", errors, "next", NextPage.of(request)),
        HttpStatus.BAD_REQUEST);
  }

  /**
   * Returns the logged-in user. The header of each page fetches it separately, because the public
   * pages are the same for everyone.
   */
  @GetMapping("/session")
  ResponseEntity<Map<String, String>> session(@Nullable Principal user) {
    return ResponseEntity.ok(Map.of("user", user == null ? "" : user.getName()));
  }

  @GetMapping("/account")
  String account(Principal user, Model model) {
    model.addAttribute("account", accounts.find(user.getName()).orElseThrow());
    return "account";
  }
}
