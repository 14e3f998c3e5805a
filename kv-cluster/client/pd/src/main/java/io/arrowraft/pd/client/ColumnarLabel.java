package io.arrowraft.pd.client;

import java.util.Map;

/**
 * The label {@code engine=columnar}, which marks stores that hold only learner replicas for
 * analytics.
 */
public final class ColumnarLabel {
  public static final String KEY = "engine";
  public static final String VALUE = "columnar";

  private ColumnarLabel() {}

  /** Returns whether a store's labels include this label. Label keys are case-insensitive. */
  public static boolean isIn(Map<String, String> labels) {
    return labels.entrySet().stream().anyMatch(label -> is(label.getKey(), label.getValue()));
  }

  public static boolean is(String key, String value) {
    return key.equalsIgnoreCase(KEY) && value.equals(VALUE);
  }
}
