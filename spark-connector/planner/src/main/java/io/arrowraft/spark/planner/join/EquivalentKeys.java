package io.arrowraft.spark.planner.join;

import io.arrowraft.spark.planner.pipeline.Pipeline;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/**
 * Join keys that are equal in every matching row. {@code WHERE sale.item_id = item.id AND
 * stock.item_id = item.id} makes three keys equivalent, so any two of the tables can be joined, and
 * the values of each can filter the scans of the others.
 */
record EquivalentKeys(List<JoinKey> keys) {
  static EquivalentKeys of(JoinKey... keys) {
    return new EquivalentKeys(List.of(keys));
  }

  EquivalentKeys union(EquivalentKeys other) {
    return new EquivalentKeys(Stream.concat(keys.stream(), other.keys.stream()).toList());
  }

  boolean contains(JoinKey key) {
    return keys.stream().anyMatch(member -> member.column().equals(key.column()));
  }

  /** Returns the keys that are columns of some rows. */
  List<JoinKey> keysIn(PlannedRows rows) {
    return keys.stream().filter(key -> rows.hasColumn(key.attribute())).toList();
  }

  boolean hasKeyIn(PlannedRows rows) {
    return !keysIn(rows).isEmpty();
  }

  /** Returns the key by which some rows are joined. They must have one. */
  JoinKey keyIn(PlannedRows rows) {
    return keysIn(rows).get(0);
  }

  /** Estimates the distinct values of one of the keys in its whole table. */
  double distinctValues(JoinKey key) {
    return key.domain().distinctValues().orElseGet(this::fewestDistinctValues);
  }

  /**
   * Returns the smallest number of distinct values among the keys. Without statistics, the join is
   * assumed to follow a foreign key into the smallest table.
   */
  double fewestDistinctValues() {
    OptionalDouble known =
        keys.stream().flatMapToDouble(key -> key.domain().distinctValues().stream()).min();
    return known.orElseGet(
        () -> keys.stream().mapToDouble(key -> key.domain().tableRows()).min().orElseThrow());
  }

  /**
   * Returns the filter that the key of some rows provides for the scans of the other keys, or empty
   * if no such scan can be filtered.
   */
  Optional<Pipeline.KeyFilter> filterFrom(PlannedRows rows) {
    JoinKey source = keyIn(rows);
    List<Pipeline.Target> targets =
        keys.stream()
            .filter(key -> !key.equals(source))
            .flatMap(key -> key.targets().stream())
            .toList();
    if (targets.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Pipeline.KeyFilter(
            source.positionIn(rows), distinctValues(source), fewestDistinctValues(), targets));
  }
}
