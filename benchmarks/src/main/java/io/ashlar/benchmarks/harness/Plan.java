package io.ashlar.benchmarks.harness;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * The cases that a run measures. Each suite has exactly one A/A pair, on its headline case if the
 * run includes it. Several pairs would make a false alarm more likely. A quick run has one pair for
 * all suites.
 *
 * @param cases the cases, in order
 */
public record Plan(List<PlannedCase> cases) {

  public Plan {
    cases = List.copyOf(cases);
  }

  /**
   * Returns the plan of a quick run: the headline case of every suite that has quick peers, with
   * these only.
   */
  public static Plan quick(List<Suite> suites) {
    List<PlannedCase> cases = new ArrayList<>();
    for (Suite suite : suites.stream().filter(Suite::isQuick).toList()) {
      Case headline = suite.headlineCase();
      List<Subject> subjects =
          withTwin(headline.subjects()).stream()
              .filter(s ->
                  s.role() == Role.OURS
                      || s.role() == Role.BEFORE
                      || suite.quickPeers().contains(s.name()))
              .toList();
      cases.add(new PlannedCase(headline, subjects));
    }
    return new Plan(cases);
  }

  /**
   * Returns a plan of the named suites and cases. A case has all its subjects, unless some of its
   * peers are named.
   *
   * @param selection names such as {@code cache}, {@code cache/get-hit} or {@code
   *     cache/get-hit/cache2k}; empty for all
   * @throws IllegalArgumentException if a name is unknown; the message lists the known ones
   */
  public static Plan of(List<Suite> suites, List<String> selection) {
    Map<Suite, Set<Case>> selected = new LinkedHashMap<>();
    if (selection.isEmpty()) {
      suites.forEach(suite -> selected.put(suite, new LinkedHashSet<>(suite.cases())));
    }
    for (String name : selection) {
      select(suites, name, selected);
    }
    List<PlannedCase> cases = new ArrayList<>();
    selected.forEach((suite, members) -> plan(suite, members, cases));
    return new Plan(cases)
        .keeping((member, subject) ->
            Set.of(Role.OURS, Role.TWIN, Role.BEFORE).contains(subject.role())
                || selection.contains(nameOf(member, subject))
                || member.subjects().stream()
                    .noneMatch(any -> selection.contains(nameOf(member, any))));
  }

  private static String nameOf(Case member, Subject subject) {
    return PlannedCase.id(member) + "/" + subject.name();
  }

  /** Returns this plan with ours and only those other subjects that are needed. */
  public Plan keeping(BiPredicate<Case, Subject> needed) {
    return new Plan(
        cases.stream()
            .map(planned ->
                new PlannedCase(
                    planned.measured(),
                    planned.subjects().stream()
                        .filter(subject -> needed.test(planned.measured(), subject))
                        .toList()))
            .toList());
  }

  private static void select(List<Suite> suites, String name, Map<Suite, Set<Case>> selected) {
    boolean known = false;
    for (Suite suite : suites) {
      for (Case member : suite.cases()) {
        if (name.equals(suite.name())
            || name.equals(PlannedCase.id(member))
            || member.subjects().stream()
                .anyMatch(subject -> name.equals(nameOf(member, subject)))) {
          selected.computeIfAbsent(suite, s -> new LinkedHashSet<>()).add(member);
          known = true;
        }
      }
    }
    if (!known) {
      List<String> names = suites.stream().map(Suite::name).toList();
      throw new IllegalArgumentException(
          "no suite or case is called " + name + "; suites: " + names + ", cases: --list");
    }
  }

  private static void plan(Suite suite, Set<Case> members, List<PlannedCase> cases) {
    Case twinned = twinned(suite, members);
    for (Case member : members) {
      List<Subject> subjects = member.subjects();
      cases.add(
          new PlannedCase(
              member, member.name().equals(twinned.name()) ? withTwin(subjects) : subjects));
    }
  }

  /**
   * Returns the headline case if it is among the members and is not skipped, otherwise the first
   * member that is not skipped.
   */
  private static Case twinned(Suite suite, Set<Case> members) {
    Case headline = suite.headlineCase();
    if (members.contains(headline) && headline.missing().isEmpty()) {
      return headline;
    }
    return members.stream().filter(c -> c.missing().isEmpty()).findFirst().orElse(headline);
  }

  private static List<Subject> withTwin(List<Subject> subjects) {
    List<Subject> all = new ArrayList<>(subjects);
    all.add(1, subjects.get(0).twin());
    return all;
  }
}
