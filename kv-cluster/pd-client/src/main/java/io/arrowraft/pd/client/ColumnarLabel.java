package io.arrowraft.pd.client;

import java.util.Map;

/** The label {@code engine=columnar}, of stores that hold nothing but learners for analytics. */
public final class ColumnarLabel {
  public static final String KEY = "engine";
  public static final String VALUE = "columnar";

  private ColumnarLabel() {}

  /** Whether it is among a store's labels, whose keys count without regard to case. */
  public static boolean isIn(Map<String, String> labels) {
    return labels.entrySet().stream().anyMatch(label -> is(label.getKey(), label.getValue()));
  }

  public static boolean is(String key, String value) {
    return key.equalsIgnoreCase(KEY) && value.equals(VALUE);
  }
}
