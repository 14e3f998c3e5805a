package io.arrowraft.server.txn;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.proto.kvrpcpb.LockInfo;
import io.arrowraft.proto.store.ReadQuestion;
import io.arrowraft.runtime.InvariantViolation;
import io.arrowraft.server.region.ReadGuard;
import io.arrowraft.server.state.VersionedProto;
import io.arrowraft.storage.mvcc.LockedKey;
import io.arrowraft.storage.mvcc.ReadView;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Implements the check that the leader performs for a replica read (correctness rule 37). The
 * leader raises its maximum read timestamp, so that no later async or one-phase commit falls below
 * the read, and then checks for blocking in-memory locks. Both happen before the read index is
 * confirmed, so all earlier commits are in the log up to that index. Thread-safe.
 */
public final class ReplicaReads implements ReadGuard {
  private final MemoryLocks memoryLocks;

  public ReplicaReads(MemoryLocks memoryLocks) {
    this.memoryLocks = memoryLocks;
  }

  /**
   * Encodes a description of a replica read of individual unencoded keys, which the leader checks
   * against its in-memory locks.
   */
  public static byte[] describeKeys(List<Bytes> keys, ReadView view) {
    ReadQuestion.Builder description = description(view);
    keys.forEach(key -> description.addKeys(ByteString.copyFrom(key.unsafeArray())));
    return VersionedProto.encode(description.build());
  }

  /**
   * Encodes a description of a replica read of unencoded key ranges, which the leader checks
   * against its in-memory locks.
   */
  public static byte[] describeRanges(List<KeyRange> ranges, ReadView view) {
    return describeRanges(ranges, description(view));
  }

  /**
   * Like {@link #describeRanges(List, ReadView)}, for a read whose timestamp the leader must also
   * {@link MemoryLocks#seal}.
   */
  public static byte[] describeSealed(KeyRange range, ReadView view) {
    return describeRanges(List.of(range), description(view).setSeals(true));
  }

  private static byte[] describeRanges(List<KeyRange> ranges, ReadQuestion.Builder description) {
    for (KeyRange range : ranges) {
      description.addRanges(
          ReadQuestion.Range.newBuilder()
              .setStart(ByteString.copyFrom(range.start().unsafeArray()))
              .setEnd(ByteString.copyFrom(range.end().unsafeArray())));
    }
    return VersionedProto.encode(description.build());
  }

  private static ReadQuestion.Builder description(ReadView view) {
    ReadQuestion.Builder description =
        ReadQuestion.newBuilder()
            .setReadTs(view.readTs())
            .setReadCommitted(view.isolation() == ReadView.Isolation.READ_COMMITTED);
    // The leader does not verify these sets. Its in-memory locks block a read only briefly.
    return view.verifier().equals(ReadView.Verifier.NONE)
        ? description
            .addAllBypassLocks(new TreeSet<>(view.bypassLocks()))
            .addAllAccessLocks(new TreeSet<>(view.accessLocks()))
        : description;
  }

  @Override
  public Optional<byte[]> check(byte[] encoded) {
    ReadQuestion description;
    try {
      description = VersionedProto.decode(encoded, ReadQuestion.parser());
    } catch (InvariantViolation malformed) {
      throw new IllegalArgumentException("The read context is malformed", malformed);
    }
    ReadView view =
        new ReadView(
            description.getReadTs(),
            description.getReadCommitted()
                ? ReadView.Isolation.READ_COMMITTED
                : ReadView.Isolation.SNAPSHOT,
            setOf(description.getBypassLocksList()),
            setOf(description.getAccessLocksList()));
    memoryLocks.observeRead(view.readTs());
    for (ByteString key : description.getKeysList()) {
      Optional<LockedKey> blocking = memoryLocks.blocking(bytes(key), view);
      if (blocking.isPresent()) {
        return blocking.map(ReplicaReads::response);
      }
    }
    if (description.getSeals()) {
      memoryLocks.seal(view.readTs());
    }
    for (ReadQuestion.Range range : description.getRangesList()) {
      Bytes start = bytes(range.getStart());
      Bytes end = bytes(range.getEnd());
      Optional<LockedKey> blocking =
          description.getSeals()
              ? memoryLocks.blockingSealed(new KeyRange(start, end), view)
              : memoryLocks.blocking(start, end, view);
      if (blocking.isPresent()) {
        return blocking.map(ReplicaReads::response);
      }
    }
    return Optional.empty();
  }

  private static byte[] response(LockedKey blocking) {
    return LockInfos.of(blocking).toByteArray();
  }

  /** Decodes the lock in a response from {@link #check}. */
  public static LockInfo lockIn(byte[] response) {
    try {
      return LockInfo.parseFrom(response);
    } catch (InvalidProtocolBufferException malformed) {
      throw new IllegalArgumentException("The leader's response is not a valid lock", malformed);
    }
  }

  private static Set<Long> setOf(List<Long> timestamps) {
    return new LinkedHashSet<>(timestamps);
  }

  private static Bytes bytes(ByteString key) {
    return Bytes.wrap(key.toByteArray());
  }
}
