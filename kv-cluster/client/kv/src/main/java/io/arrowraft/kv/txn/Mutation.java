package io.arrowraft.kv.txn;

import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.proto.kvrpcpb.Op;

/**
 * A transaction's mutation of one key.
 *
 * @param value the value to store; empty if the mutation stores nothing
 */
record Mutation(Kind kind, Bytes key, Bytes value) {
  enum Kind {
    PUT(Op.Put),
    /** A put that fails if the key exists. */
    INSERT(Op.Insert),
    DELETE(Op.Del),
    /** Leaves the value unchanged, but conflicts with any concurrent write to the key. */
    LOCK(Op.Lock),
    /**
     * The key was inserted and then deleted. Nothing is stored, but the key must not have existed.
     */
    CHECK_NOT_EXISTS(Op.CheckNotExists),
    /**
     * A put to an existing key that requires another write of the same transaction to delete the
     * key.
     */
    TAKE(Op.Insert),
    /** Never sent to a store. See {@link KeyChange.Kind#UNCHANGED}. */
    UNCHANGED(Op.Lock);

    private final Op op;

    Kind(Op op) {
      this.op = op;
    }
  }

  /** Returns whether the store keeps a lock for this mutation until the transaction finishes. */
  boolean leavesLock() {
    return kind != Kind.CHECK_NOT_EXISTS;
  }

  /**
   * Returns whether this mutation determines the result of reading the key within the transaction.
   */
  boolean decidesReads() {
    return kind != Kind.LOCK && kind != Kind.TAKE;
  }

  boolean storesValue() {
    return kind == Kind.PUT || kind == Kind.INSERT || kind == Kind.TAKE || kind == Kind.UNCHANGED;
  }

  int bytes() {
    return key.length() + value.length();
  }

  io.arrowraft.proto.kvrpcpb.Mutation onWire() {
    io.arrowraft.proto.kvrpcpb.Mutation.Builder wire =
        io.arrowraft.proto.kvrpcpb.Mutation.newBuilder().setOp(kind.op).setKey(Wire.of(key));
    if (storesValue()) {
      wire.setValue(Wire.of(value));
    }
    return wire.build();
  }
}
