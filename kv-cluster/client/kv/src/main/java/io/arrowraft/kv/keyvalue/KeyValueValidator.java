package io.arrowraft.kv.keyvalue;

import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.options.Limits;
import io.arrowraft.keys.Bytes;

/** Validates keys, values and scan limits before a request is sent. */
public final class KeyValueValidator {
  private final Limits limits;

  public KeyValueValidator(Limits limits) {
    this.limits = limits;
  }

  public Bytes key(Bytes key) {
    if (key.isEmpty()) {
      throw new InvalidRequestException(ErrorCode.KEY_EMPTY, "The key must not be empty");
    }
    if (key.length() > limits.keyBytesMax()) {
      throw new InvalidRequestException(
          ErrorCode.KEY_TOO_LONG,
          "The key length of "
              + key.length()
              + " bytes exceeds the limit of "
              + limits.keyBytesMax()
              + " bytes");
    }
    return key;
  }

  public Bytes value(Bytes value) {
    if (value.length() > limits.valueBytesMax()) {
      throw new InvalidRequestException(
          ErrorCode.VALUE_TOO_LARGE,
          "The value length of "
              + value.length()
              + " bytes exceeds the limit of "
              + limits.valueBytesMax()
              + " bytes");
    }
    return value;
  }

  /** Validates a scan limit and caps it at the configured maximum number of rows. */
  public int scanLimit(int limit) {
    if (limit < 1) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT, "The scan limit must be at least 1, but was " + limit);
    }
    return Math.min(limit, limits.scanRowsMax());
  }
}
