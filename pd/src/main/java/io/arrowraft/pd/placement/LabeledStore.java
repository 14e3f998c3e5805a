package io.arrowraft.pd.placement;

/** The id and labels of a store, as used by placement rules. */
public interface LabeledStore {
  /** The label that names the zone of a node. */
  String ZONE = "zone";

  long id();

  /**
   * Returns the value of a label, or an empty string if it is not set. Keys are case-insensitive.
   */
  String label(String key);

  /** Returns the store's zone, or an empty string if it has none. */
  default String zone() {
    return label(ZONE);
  }

  /**
   * Returns whether the store is reserved for analytics. Such a store holds only learners that a
   * rule explicitly places on it.
   */
  default boolean isColumnar() {
    return label(ColumnarRules.LABEL).equals(ColumnarRules.ENGINE);
  }
}
