package io.arrowraft.storage.mvcc;

/** The type of a write record. */
public enum WriteType {
  PUT('P'),
  DELETE('D'),
  /** A committed transaction locked the key without changing it. */
  LOCK('L'),
  /** The transaction whose start timestamp is the record's timestamp was rolled back. */
  ROLLBACK('R');

  private final char tag;

  WriteType(char tag) {
    this.tag = tag;
  }

  int tag() {
    return tag;
  }

  /** Returns whether the record changes the value that readers see. */
  public boolean changesData() {
    return this == PUT || this == DELETE;
  }

  /** Returns whether a serialized write record is a PUT or a DELETE. */
  public static boolean changesData(byte[] stored) {
    return stored.length > 0 && (stored[0] == PUT.tag || stored[0] == DELETE.tag);
  }

  /** Returns the type with this tag, or null. */
  static WriteType ofTag(int tag) {
    return switch (tag) {
      case 'P' -> PUT;
      case 'D' -> DELETE;
      case 'L' -> LOCK;
      case 'R' -> ROLLBACK;
      default -> null;
    };
  }

  /** Returns the type of the record that commits a lock of the given type. */
  public static WriteType committing(LockType type) {
    return switch (type) {
      case PUT -> PUT;
      case DELETE -> DELETE;
      case LOCK -> LOCK;
      case PESSIMISTIC ->
          throw new IllegalArgumentException("A pessimistic lock cannot be committed");
    };
  }
}
