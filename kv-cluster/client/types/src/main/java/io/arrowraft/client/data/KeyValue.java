package io.arrowraft.client.data;

import io.arrowraft.keys.Bytes;
import java.util.Objects;

/** A key and its value. */
public record KeyValue(Bytes key, Bytes value) {
  /** Validates the components. */
  public KeyValue {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(value, "value");
  }
}
