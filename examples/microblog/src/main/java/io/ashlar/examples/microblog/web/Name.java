package io.ashlar.examples.microblog.web;

import java.util.Collection;
import java.util.List;
import java.util.Locale;

/** The name of a user, with the parts of its avatar. */
record Name(String name) {
  String initial() {
    return name.substring(0, 1).toUpperCase(Locale.ROOT);
  }

  /** Returns which of the seven avatar colors this user gets. */
  int hue() {
    return Math.floorMod(name.hashCode(), 7);
  }

  static List<Name> all(Collection<String> names) {
    return names.stream().map(Name::new).toList();
  }
}
