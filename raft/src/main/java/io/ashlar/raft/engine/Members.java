package io.ashlar.raft.engine;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** All members of a cluster in the order of their names. Immutable. */
final class Members {

  /** How the algorithm, which knows only numbers, writes of a member. */
  private static final Pattern NUMBER = Pattern.compile("\\b(?:member|leader) (\\d+)\\b");

  private final List<Member> members;

  private Members(List<Member> members) {
    this.members = List.copyOf(members);
  }

  static Members of(Collection<String> names) {
    List<Member> members = new ArrayList<>();
    for (String name : new TreeSet<>(names)) {
      members.add(new Member(members.size() + 1, name));
    }
    return new Members(members);
  }

  int size() {
    return members.size();
  }

  /** Returns how many members must agree on a leader or a command. */
  int majority() {
    return members.size() / 2 + 1;
  }

  Member get(int id) {
    return members.get(id - 1);
  }

  /** Returns the name of a member, or null for the number 0. */
  @Nullable String name(int id) {
    return id == 0 ? null : get(id).name();
  }

  /** Replaces the numbers of members by their names. */
  String named(String text) {
    return NUMBER
        .matcher(text)
        .replaceAll(
            match -> Matcher.quoteReplacement(get(Integer.parseInt(match.group(1))).name()));
  }

  @Nullable Member find(String name) {
    for (Member member : members) {
      if (member.name().equals(name)) {
        return member;
      }
    }
    return null;
  }

  List<String> names() {
    return members.stream().map(Member::name).toList();
  }
}
