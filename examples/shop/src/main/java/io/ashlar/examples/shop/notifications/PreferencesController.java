package io.ashlar.examples.shop.notifications;

import io.swagger.v3.oas.annotations.tags.Tag;
import java.security.Principal;
import org.jspecify.annotations.Nullable;
import org.springframework.http.MediaType;
import org.springframework.stereotype.Controller;
import org.springframework.ui.Model;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseBody;

/** A customer's preferences, over REST and as a page. */
@Controller
@Tag(name = "Notifications")
class PreferencesController {
  private final Preferences.Store store;

  PreferencesController(Preferences.Store store) {
    this.store = store;
  }

  @GetMapping(path = "/api/v1/preferences", produces = MediaType.APPLICATION_JSON_VALUE)
  @ResponseBody
  Preferences getPreferences(Principal user) {
    return store.of(user.getName());
  }

  @PutMapping(path = "/api/v1/preferences", produces = MediaType.APPLICATION_JSON_VALUE)
  @ResponseBody
  Preferences setPreferences(Principal user, @RequestBody Preferences chosen) {
    store.save(user.getName(), chosen);
    return chosen;
  }

  @GetMapping("/preferences")
  String page(Principal user, @RequestParam(required = false) @Nullable String saved, Model model) {
    model.addAttribute("chosen", store.of(user.getName())).addAttribute("saved", saved != null);
    return "preferences";
  }

  @PostMapping("/preferences")
  String save(
      Principal user,
      @RequestParam(defaultValue = "false") boolean receipts,
      @RequestParam(defaultValue = "false") boolean reminders) {
    store.save(user.getName(), new Preferences(receipts, reminders));
    return "redirect:/preferences?saved";
  }
}
