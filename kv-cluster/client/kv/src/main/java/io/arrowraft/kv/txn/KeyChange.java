package io.arrowraft.kv.txn;

import io.arrowraft.keys.Bytes;
import java.util.Objects;

/**
 * A write to one key. See {@link WritableTransaction#write}.
 *
 * @param value the value to store, or the expected value for a conditional delete; otherwise empty
 * @param guarded whether every writer of the key also writes another key, which this transaction
 *     has locked. A pessimistic transaction then takes no lock for a put or a delete
 */
public record KeyChange(Kind kind, Bytes key, Bytes value, boolean guarded) {
  /** The type of a write. */
  public enum Kind {
    PUT,
    /** A put that requires the key not to exist. */
    INSERT,
    DELETE,
    /**
     * A put to a key that already exists. It is valid only if another write of the transaction
     * deletes the key, before or afterwards. Only for optimistic transactions.
     */
    INSERT_ONCE_DELETED,
    /** A delete that applies only if the key had the given value before the call. */
    DELETE_SAME,
    /**
     * Not a write: the latest value of a key that the transaction's other locks keep from changing.
     * A pessimistic transaction then reads this value even if its snapshot has an older one.
     */
    UNCHANGED
  }

  public KeyChange {
    Objects.requireNonNull(kind, "kind");
  }

  public KeyChange(Kind kind, Bytes key, Bytes value) {
    this(kind, key, value, false);
  }
}
