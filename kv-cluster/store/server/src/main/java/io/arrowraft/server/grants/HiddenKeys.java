package io.arrowraft.server.grants;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.keys.Timestamps;
import io.arrowraft.proto.errorpb.KeyNotInRegion;
import io.arrowraft.proto.grants.HiddenRangesResponse;
import io.arrowraft.proto.kvrpcpb.Action;
import io.arrowraft.proto.kvrpcpb.CheckTxnStatusRequest;
import io.arrowraft.proto.kvrpcpb.CheckTxnStatusResponse;
import io.arrowraft.proto.kvrpcpb.Deadlock;
import io.arrowraft.proto.kvrpcpb.LockInfo;
import io.arrowraft.proto.kvrpcpb.MvccLock;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.runtime.security.GrantAuthority.LockStatus;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Removes the keys of other transactions and the boundaries of regions from a response, unless the
 * user may read them. A client requests an omitted region from the placement driver.
 *
 * <p>A client needs a lock's primary key to resolve the lock. A hidden primary key is therefore
 * replaced by an alias, which consists of the locked key and a suffix. The client sends the alias
 * in a status check, and the store checks the real primary key on its behalf.
 */
record HiddenKeys(Predicate<Bytes> visible) {
  private static final ByteString ALIAS_SUFFIX = ByteString.copyFromUtf8("\0\1primary");
  private static final long ALIVE_MILLIS = 1_000;
  private static final Set<Descriptor> WITH_KEYS =
      Set.of(
          LockInfo.getDescriptor(),
          MvccLock.getDescriptor(),
          Deadlock.getDescriptor(),
          Region.getDescriptor(),
          KeyNotInRegion.getDescriptor());

  /** For each message type, the fields that can lead to one of {@link #WITH_KEYS}. */
  private static final ConcurrentMap<Descriptor, List<FieldDescriptor>> PATHS =
      new ConcurrentHashMap<>();

  /** Returns the locked key that an alias refers to, or empty if the key is not an alias. */
  static Optional<ByteString> lockedKeyOf(ByteString primary) {
    return primary.endsWith(ALIAS_SUFFIX)
        ? Optional.of(primary.substring(0, primary.size() - ALIAS_SUFFIX.size()))
        : Optional.empty();
  }

  /** Returns the response to a status check of an alias. */
  static CheckTxnStatusResponse response(CheckTxnStatusRequest check, LockStatus status) {
    CheckTxnStatusResponse.Builder response = CheckTxnStatusResponse.newBuilder();
    // A time to live counts from the start of the transaction.
    long age =
        Timestamps.physicalMillis(check.getCurrentTs())
            - Timestamps.physicalMillis(check.getLockTs());
    long ttl = Math.max(0, age) + ALIVE_MILLIS;
    return (switch (status.state()) {
          case ALIVE -> response.setLockTtl(ttl);
          case PUSHED -> response.setLockTtl(ttl).setAction(Action.MinCommitTSPushed);
          case ABANDONED -> response.setAction(Action.LockNotExistDoNothing);
          case COMMITTED, ROLLED_BACK -> response.setCommitVersion(status.commitTs());
        })
        .build();
  }

  static HiddenRangesResponse response(List<KeyRange> hidden) {
    HiddenRangesResponse.Builder response = HiddenRangesResponse.newBuilder();
    for (KeyRange range : hidden) {
      response
          .addRangesBuilder()
          .setStartKey(ByteString.copyFrom(range.start().unsafeArray()))
          .setEndKey(ByteString.copyFrom(range.end().unsafeArray()));
    }
    return response.build();
  }

  /** Returns whether a message contains a lock, a deadlock or a region, at any depth. */
  static boolean mayApplyTo(Message message) {
    if (WITH_KEYS.contains(message.getDescriptorForType())) {
      return true;
    }
    for (FieldDescriptor field : paths(message.getDescriptorForType())) {
      if (field.isRepeated()) {
        for (Object each : (List<?>) message.getField(field)) {
          if (mayApplyTo((Message) each)) {
            return true;
          }
        }
      } else if (message.hasField(field) && mayApplyTo((Message) message.getField(field))) {
        return true;
      }
    }
    return false;
  }

  private static List<FieldDescriptor> paths(Descriptor type) {
    return PATHS.computeIfAbsent(
        type,
        any ->
            type.getFields().stream().filter(each -> leadsToKeys(each, new HashSet<>())).toList());
  }

  private static boolean leadsToKeys(FieldDescriptor field, Set<Descriptor> seen) {
    return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
        && seen.add(field.getMessageType())
        && (WITH_KEYS.contains(field.getMessageType())
            || field.getMessageType().getFields().stream()
                .anyMatch(each -> leadsToKeys(each, seen)));
  }

  /** Returns a message without the keys that the user may not read. */
  Message removeFrom(Message message) {
    if (message instanceof LockInfo lock) {
      return removeFromLock(lock);
    }
    if (message instanceof MvccLock lock) {
      MvccLock.Builder shown = lock.toBuilder().clearSecondaries();
      lock.getSecondariesList().stream().filter(this::shows).forEach(shown::addSecondaries);
      return (shows(lock.getPrimary()) ? shown : shown.clearPrimary()).build();
    }
    if (message instanceof Deadlock deadlock) {
      return removeFromDeadlock(deadlock);
    }
    if (message instanceof KeyNotInRegion outside) {
      return outside.toBuilder().clearStartKey().clearEndKey().build();
    }
    Message.Builder shown = message.toBuilder();
    for (FieldDescriptor field : paths(message.getDescriptorForType())) {
      if (field.isRepeated()) {
        List<?> all = (List<?>) message.getField(field);
        shown.setField(
            field,
            all.stream()
                .filter(each -> !isHiddenRegion(each))
                .map(each -> removeFrom((Message) each))
                .toList());
      } else if (isHiddenRegion(message.getField(field))) {
        shown.clearField(field);
      } else if (message.hasField(field)) {
        shown.setField(field, removeFrom((Message) message.getField(field)));
      }
    }
    return shown.build();
  }

  private boolean isHiddenRegion(Object value) {
    return value instanceof Region region
        && !Stream.of(region.getStartKey(), region.getEndKey())
            .filter(bound -> !bound.isEmpty())
            .map(bound -> Memcomparable.lowerBound(RequestAccesses.bytes(bound)))
            .allMatch(visible);
  }

  private LockInfo removeFromLock(LockInfo lock) {
    LockInfo.Builder shown = lock.toBuilder();
    if (!lock.getPrimaryLock().equals(lock.getKey()) && !shows(lock.getPrimaryLock())) {
      shown.setPrimaryLock(lock.getKey().concat(ALIAS_SUFFIX));
    }
    if (hidesSecondaries(lock)) {
      // With some of the secondary keys, the client would derive a wrong outcome.
      shown.clearSecondaries().clearUseAsyncCommit();
    }
    return shown.build();
  }

  private Deadlock removeFromDeadlock(Deadlock deadlock) {
    Deadlock.Builder shown = deadlock.toBuilder();
    if (!shows(deadlock.getDeadlockKey())) {
      shown.clearDeadlockKey().clearDeadlockKeyHash();
    }
    shown.getWaitChainBuilderList().stream()
        .filter(wait -> !shows(wait.getKey()))
        .forEach(wait -> wait.clearKey().clearKeyHash());
    return shown.build();
  }

  /** Returns whether the user cannot recover the async commit of a primary lock itself. */
  boolean hidesSecondaries(LockInfo lock) {
    return !lock.getSecondariesList().stream().allMatch(this::shows);
  }

  boolean shows(ByteString key) {
    return visible.test(RequestAccesses.bytes(key));
  }
}
