package io.arrowraft.server.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.slowlog.SlowLog;
import io.arrowraft.server.txn.MaxTsLimit;
import java.time.Duration;
import java.util.List;

/** Validates the context, timestamps and keys of each request before it is processed. Immutable. */
final class RequestGate {

  private final ServiceConfig config;
  private final ApiRules api;
  private final TimeSource time;
  private final RequestTimestamps timestamps;

  /**
   * Creates the gate.
   *
   * @param limit the upper limit for timestamps in requests
   */
  RequestGate(ServiceConfig config, TimeSource time, MaxTsLimit limit) {
    this.config = config;
    this.api = new ApiRules(config.api());
    this.time = time;
    this.timestamps = new RequestTimestamps(limit);
  }

  /**
   * Admits a transactional request. Checks that the placement driver could have issued its
   * timestamps, then proceeds as {@link #admit(Context, RpcCall)}.
   */
  RegionContext admit(Message request, Context context, RpcCall call) {
    timestamps.require(request);
    return admit(context, call);
  }

  /**
   * Admits a request without checking timestamps. Returns its region context, with the earliest of
   * the caller's deadlines.
   *
   * @throws InvalidStoreRequestException if the context specifies something unsupported
   */
  RegionContext admit(Context context, RpcCall call) {

    api.require(context);
    return RegionContext.of(context, deadline(context, call)).timedBy(SlowLog.timesOf(call));
  }

  /** Admits a raw key-value request. */
  RegionContext admitRaw(Context context, RpcCall call) {
    api.requireRaw(context);
    return admit(context, call);
  }

  /** Returns the rules of the cluster's API version, which determines the key encoding. */
  ApiRules api() {
    return api;
  }

  /** Checks the length of a key and returns it unencoded. */
  byte[] key(ByteString key) {
    return bounded(key, config.keyBytesMax());
  }

  /**
   * Checks the length of a range bound. It may be one byte longer than a key, because a scan
   * resumes at the successor of its last key.
   */
  byte[] bound(ByteString key) {
    return bounded(key, config.keyBytesMax() + 1);
  }

  /**
   * Checks a raw key for a point lookup and returns its storage form. The key may be as long as an
   * encoded key, because clients probe for a region's leader by reading the region's start key.
   */
  byte[] probe(ByteString key) {
    return api.version().stored(bounded(key, Memcomparable.encodedLength(config.keyBytesMax())));
  }

  private byte[] bounded(ByteString key, int bytesMax) {
    if (key.size() > bytesMax) {
      throw new InvalidStoreRequestException(
          "KeyTooLarge: the key has "
              + key.size()
              + " bytes, and the limit is "
              + config.keyBytesMax()
              + ".");
    }
    return key.toByteArray();
  }

  /**
   * Returns the given keys without those that are too long to have been locked. These are skipped
   * rather than rejected, because a client whose prewrite failed for an oversized key rolls back
   * all keys of the transaction, including the oversized one.
   */
  List<Bytes> lockable(List<ByteString> keys) {
    return keys.stream()
        .filter(key -> key.size() <= config.keyBytesMax())
        .map(key -> Bytes.wrap(key.toByteArray()))
        .toList();
  }

  List<byte[]> keys(List<ByteString> keys) {
    return keys.stream().map(this::key).toList();
  }

  /** Returns the storage form of a raw key to write. */
  byte[] rawKey(ByteString key) {
    return api.storedKey(key(key));
  }

  /** Returns the storage form of a raw key to read. */
  byte[] storedRawKey(ByteString key) {
    return api.version().stored(key(key));
  }

  List<byte[]> rawKeys(List<ByteString> keys) {
    return keys.stream().map(this::rawKey).toList();
  }

  /** Returns the storage form of a raw range bound. */
  byte[] rawBound(ByteString key) {
    return api.version().storedBound(bound(key));
  }

  /** Converts an unsigned protobuf count to an int limit, capped at {@link Integer#MAX_VALUE}. */
  static int limit(int unsigned) {
    return unsigned < 0 ? Integer.MAX_VALUE : unsigned;
  }

  long responseBytesMax() {
    return config.responseBytesMax();
  }

  /** Returns a deadline for work that the store completes even if the caller disconnects. */
  Deadline deadlineOfOwnWork() {
    return Deadline.after(config.requestTimeoutDefault(), time);
  }

  long nowSeconds() {
    return time.wallMillis() / 1000;
  }

  private Deadline deadline(Context context, RpcCall call) {
    Deadline deadline =
        call.deadline().orElseGet(() -> Deadline.after(config.requestTimeoutDefault(), time));
    long bound = context.getMaxExecutionDurationMs();
    return bound <= 0 ? deadline : deadline.min(Deadline.after(Duration.ofMillis(bound), time));
  }
}
