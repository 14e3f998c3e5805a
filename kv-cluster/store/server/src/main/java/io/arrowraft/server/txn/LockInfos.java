package io.arrowraft.server.txn;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.kvrpcpb.LockInfo;
import io.arrowraft.proto.kvrpcpb.Op;
import io.arrowraft.storage.mvcc.Lock;
import io.arrowraft.storage.mvcc.LockType;
import io.arrowraft.storage.mvcc.LockedKey;
import java.util.UUID;

/** Converts locks to protocol messages. */
public final class LockInfos {
  private LockInfos() {}

  /** Returns the {@code LockInfo} that a client needs to resolve the lock. */
  public static LockInfo of(LockedKey locked) {
    Lock lock = locked.lock();
    LockInfo.Builder info =
        LockInfo.newBuilder()
            .setKey(wrap(locked.key()))
            .setPrimaryLock(wrap(lock.primary()))
            .setLockVersion(lock.startTs())
            .setLockTtl(lock.ttlMillis())
            .setTxnSize(lock.txnSize())
            .setLockType(op(lock.type()))
            .setLockForUpdateTs(lock.forUpdateTs())
            .setUseAsyncCommit(lock.asyncCommit())
            .setMinCommitTs(lock.minCommitTs());
    if (!lock.owner().isEmpty()) {
      info.setOwnerHash(hash(lock.owner()));
    }
    lock.secondaries().forEach(key -> info.addSecondaries(wrap(key)));
    return info.build();
  }

  /** Returns a positive number. */
  private static long hash(Bytes owner) {
    return UUID.nameUUIDFromBytes(owner.unsafeArray()).getLeastSignificantBits() >>> 1;
  }

  private static ByteString wrap(Bytes bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes.unsafeArray());
  }

  /** Returns the protocol operation that corresponds to a lock type. */
  public static Op op(LockType type) {
    return switch (type) {
      case PUT -> Op.Put;
      case DELETE -> Op.Del;
      case LOCK -> Op.Lock;
      case PESSIMISTIC -> Op.PessimisticLock;
    };
  }
}
