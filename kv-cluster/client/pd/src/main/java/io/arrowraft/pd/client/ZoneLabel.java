package io.arrowraft.pd.client;

import java.util.Map;

/** The label {@code zone}, which names the data center of a node. */
public final class ZoneLabel {
  public static final String KEY = "zone";

  private ZoneLabel() {}

  /** Returns the zone in a node's labels, or an empty string. Label keys are case-insensitive. */
  public static String of(Map<String, String> labels) {
    for (Map.Entry<String, String> label : labels.entrySet()) {
      if (label.getKey().equalsIgnoreCase(KEY)) {
        return label.getValue();
      }
    }
    return "";
  }
}
