package io.arrowraft.server.lockwait;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.deadlock.WaitForEntry;
import java.util.Objects;

/**
 * An edge of the wait-for graph: one transaction waiting for another.
 *
 * @param waiter start timestamp of the waiting transaction
 * @param holder start timestamp of the transaction that holds the lock
 * @param key the locked user key
 * @param tag the tag that the client attached to its request, which is echoed in errors
 * @param caller the description that the waiting client gives of itself
 */
public record WaitFor(long waiter, long holder, Bytes key, ByteString tag, String caller) {
  public WaitFor {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(tag, "tag");
  }

  WaitFor on(long newHolder) {
    return new WaitFor(waiter, newHolder, key, tag, caller);
  }

  /** Converts to the wire format used by stores and clients. */
  public WaitForEntry toProto() {
    return WaitForEntry.newBuilder()
        .setTxn(waiter)
        .setWaitForTxn(holder)
        .setKey(UnsafeByteOperations.unsafeWrap(key.unsafeArray()))
        .setKeyHash(hash(key))
        .setResourceGroupTag(tag)
        .setCaller(caller)
        .build();
  }

  static WaitFor of(WaitForEntry entry) {
    return new WaitFor(
        entry.getTxn(),
        entry.getWaitForTxn(),
        Bytes.wrap(entry.getKey().toByteArray()),
        entry.getResourceGroupTag(),
        entry.getCaller());
  }

  /**
   * Hashes a key with 64-bit FNV-1a. Clients require only that every store computes the same hash.
   */
  public static long hash(Bytes key) {
    long hash = 0xcbf29ce484222325L;
    for (byte each : key.unsafeArray()) {
      hash = (hash ^ (each & 0xff)) * 0x100000001b3L;
    }
    return hash;
  }
}
