package io.arrowraft.pd.placement;

import java.util.Comparator;

/**
 * A group of placement rules and its precedence over other groups.
 *
 * @param index order in which groups apply
 * @param override whether this group's rules disable earlier groups within their ranges
 */
public record RuleGroup(String id, int index, boolean override) {
  static final Comparator<RuleGroup> ORDER =
      Comparator.comparingInt(RuleGroup::index).thenComparing(RuleGroup::id);

  public RuleGroup {
    Rule.requireName("group id", id);
  }
}
