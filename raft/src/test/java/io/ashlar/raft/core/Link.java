package io.ashlar.raft.core;

import io.ashlar.raft.protocol.Entry;
import io.ashlar.raft.protocol.Membership;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An entry with all entries before it. There is one object for each, so identity compares logs. */
final class Link {
  final Entry entry;
  final @Nullable Link previous;

  /** The membership in effect at this entry. */
  final Membership membership;

  /** Creates the empty log. */
  Link(Membership first) {
    entry = new Entry(0, 0, new byte[0]);
    previous = null;
    membership = first;
  }

  Link(Link previous, Entry entry) {
    this.entry = entry;
    this.previous = previous;
    membership =
        entry.type() == Entry.Type.MEMBERSHIP
            ? Membership.decode(entry.command())
            : previous.membership;
  }

  long index() {
    return entry.index();
  }

  long term() {
    return entry.term();
  }

  /** Returns this log up to an index, or all of it if it is shorter. */
  Link upTo(long index) {
    Link link = this;
    while (link.index() > index) {
      link = link.previous;
    }
    return link;
  }

  boolean contains(Link other) {
    return upTo(other.index()) == other;
  }

  List<Entry> after(long index) {
    List<Entry> entries = new ArrayList<>();
    for (Link link = this; link.index() > index; link = link.previous) {
      entries.add(link.entry);
    }
    Collections.reverse(entries);
    return entries;
  }
}
