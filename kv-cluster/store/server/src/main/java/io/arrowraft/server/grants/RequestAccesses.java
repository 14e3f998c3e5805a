package io.arrowraft.server.grants;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.coprocessor.BatchRequest;
import io.arrowraft.proto.coprocessor.KeyRange;
import io.arrowraft.proto.coprocessor.Request;
import io.arrowraft.proto.grants.DelegatedRequest;
import io.arrowraft.proto.history.ScanChangesRequest;
import io.arrowraft.proto.importsst.GetModeRequest;
import io.arrowraft.proto.importsst.IngestRequest;
import io.arrowraft.proto.importsst.MultiIngestRequest;
import io.arrowraft.proto.importsst.Pair;
import io.arrowraft.proto.importsst.RawWriteRequest;
import io.arrowraft.proto.importsst.SwitchModeRequest;
import io.arrowraft.proto.importsst.WriteRequest;
import io.arrowraft.proto.ingest.CopyToReplicasRequest;
import io.arrowraft.proto.kvrpcpb.BatchGetRequest;
import io.arrowraft.proto.kvrpcpb.BatchRollbackRequest;
import io.arrowraft.proto.kvrpcpb.BroadcastTxnStatusRequest;
import io.arrowraft.proto.kvrpcpb.BufferBatchGetRequest;
import io.arrowraft.proto.kvrpcpb.CheckSecondaryLocksRequest;
import io.arrowraft.proto.kvrpcpb.CheckTxnStatusRequest;
import io.arrowraft.proto.kvrpcpb.CleanupRequest;
import io.arrowraft.proto.kvrpcpb.CommitRequest;
import io.arrowraft.proto.kvrpcpb.DeleteRangeRequest;
import io.arrowraft.proto.kvrpcpb.FlushRequest;
import io.arrowraft.proto.kvrpcpb.GCRequest;
import io.arrowraft.proto.kvrpcpb.GetHealthFeedbackRequest;
import io.arrowraft.proto.kvrpcpb.GetLockWaitInfoRequest;
import io.arrowraft.proto.kvrpcpb.GetRequest;
import io.arrowraft.proto.kvrpcpb.Mutation;
import io.arrowraft.proto.kvrpcpb.MvccGetByKeyRequest;
import io.arrowraft.proto.kvrpcpb.MvccGetByStartTsRequest;
import io.arrowraft.proto.kvrpcpb.PessimisticLockRequest;
import io.arrowraft.proto.kvrpcpb.PessimisticRollbackRequest;
import io.arrowraft.proto.kvrpcpb.PrewriteRequest;
import io.arrowraft.proto.kvrpcpb.RawBatchDeleteRequest;
import io.arrowraft.proto.kvrpcpb.RawBatchGetRequest;
import io.arrowraft.proto.kvrpcpb.RawBatchPutRequest;
import io.arrowraft.proto.kvrpcpb.RawBatchScanRequest;
import io.arrowraft.proto.kvrpcpb.RawCASRequest;
import io.arrowraft.proto.kvrpcpb.RawChecksumRequest;
import io.arrowraft.proto.kvrpcpb.RawCoprocessorRequest;
import io.arrowraft.proto.kvrpcpb.RawDeleteRangeRequest;
import io.arrowraft.proto.kvrpcpb.RawDeleteRequest;
import io.arrowraft.proto.kvrpcpb.RawGetKeyTTLRequest;
import io.arrowraft.proto.kvrpcpb.RawGetRequest;
import io.arrowraft.proto.kvrpcpb.RawPutRequest;
import io.arrowraft.proto.kvrpcpb.RawScanRequest;
import io.arrowraft.proto.kvrpcpb.ReadIndexRequest;
import io.arrowraft.proto.kvrpcpb.ResolveLockRequest;
import io.arrowraft.proto.kvrpcpb.ScanLockRequest;
import io.arrowraft.proto.kvrpcpb.ScanRequest;
import io.arrowraft.proto.kvrpcpb.SplitRegionRequest;
import io.arrowraft.proto.kvrpcpb.StoreSafeTSRequest;
import io.arrowraft.proto.kvrpcpb.TxnHeartBeatRequest;
import io.arrowraft.proto.kvrpcpb.UnsafeDestroyRangeRequest;
import io.arrowraft.proto.stale.ListClosedTimestampsRequest;
import io.arrowraft.runtime.security.KeyAccess;
import io.arrowraft.runtime.security.KeyAccess.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Derives the accesses of every type of request that a client can send to a store. */
final class RequestAccesses {
  private static final List<KeyAccess> UNCONFINED =
      List.of(KeyAccess.outsideTables(Kind.UNCONFINED));

  private final Map<Class<?>, Function<Object, List<KeyAccess>>> byType = new LinkedHashMap<>();

  RequestAccesses() {
    addReads();
    addWrites();
    addRaw();
    // These resolve the locks of other transactions. GrantGuard and ResolveLockRequests keep them
    // from changing a transaction's outcome.
    fixed(Kind.NONE, ResolveLockRequest.class);
    // Whether a key is in the request's region would reveal the region's boundaries.
    add(PessimisticRollbackRequest.class, unlock -> keys(Kind.CHECK_STATUS, unlock.getKeysList()));
    add(
        CheckTxnStatusRequest.class,
        check -> {
          ByteString key = check.getPrimaryKey();
          return keys(Kind.CHECK_STATUS, List.of(HiddenKeys.lockedKeyOf(key).orElse(key)));
        });
    add(CheckSecondaryLocksRequest.class, check -> keys(Kind.CHECK_STATUS, check.getKeysList()));
    add(SplitRegionRequest.class, RequestAccesses::splits);
    // The keys of a copied or ingested file were checked during its upload.
    fixed(Kind.NONE, IngestRequest.class, MultiIngestRequest.class, CopyToReplicasRequest.class);
    fixed(
        Kind.NONE,
        StoreSafeTSRequest.class,
        ListClosedTimestampsRequest.class,
        GetHealthFeedbackRequest.class,
        BroadcastTxnStatusRequest.class,
        SwitchModeRequest.class,
        GetModeRequest.class,
        DelegatedRequest.class);
    fixed(
        Kind.UNCONFINED,
        MvccGetByStartTsRequest.class,
        GetLockWaitInfoRequest.class,
        DeleteRangeRequest.class,
        UnsafeDestroyRangeRequest.class,
        GCRequest.class);
  }

  private void addReads() {
    add(GetRequest.class, get -> keys(Kind.READ, List.of(get.getKey())));
    add(BatchGetRequest.class, get -> keys(Kind.READ, get.getKeysList()));
    add(MvccGetByKeyRequest.class, get -> keys(Kind.READ, List.of(get.getKey())));
    add(BufferBatchGetRequest.class, get -> keys(Kind.READ_FLUSHED, get.getKeysList()));
    add(
        ScanRequest.class,
        scan ->
            List.of(
                scan.getReverse()
                    ? range(Kind.READ, scan.getEndKey(), scan.getStartKey())
                    : range(Kind.READ, scan.getStartKey(), scan.getEndKey())));
    add(
        ScanChangesRequest.class,
        scan -> List.of(range(Kind.READ, scan.getStartKey(), scan.getEndKey())));
    add(
        ScanLockRequest.class,
        scan -> List.of(range(Kind.LIST_LOCKS, scan.getStartKey(), scan.getEndKey())));
    add(
        ReadIndexRequest.class,
        read ->
            read.getRangesList().stream()
                .map(each -> range(Kind.READ, each.getStartKey(), each.getEndKey()))
                .toList());
    add(Request.class, plan -> ranges(plan.getRangesList()));
    add(
        BatchRequest.class,
        plan ->
            plan.getRegionsList().stream()
                .flatMap(region -> ranges(region.getRangesList()).stream())
                .toList());
  }

  private void addWrites() {
    add(
        PrewriteRequest.class,
        prewrite -> mutations(prewrite.getMutationsList(), prewrite.getForUpdateTs() != 0));
    add(FlushRequest.class, flush -> mutations(flush.getMutationsList(), false));
    add(
        PessimisticLockRequest.class,
        lock -> {
          // The response may contain values even if the request does not specify return_values.
          List<ByteString> keys = lock.getMutationsList().stream().map(Mutation::getKey).toList();
          List<KeyAccess> both = new ArrayList<>(keys(Kind.READ, keys));
          both.addAll(keys(Kind.LOCK, keys));
          return both;
        });
    add(CommitRequest.class, commit -> keys(Kind.LOCK, commit.getKeysList()));
    add(BatchRollbackRequest.class, rollback -> keys(Kind.LOCK, rollback.getKeysList()));
    add(CleanupRequest.class, cleanup -> keys(Kind.LOCK, List.of(cleanup.getKey())));
    add(TxnHeartBeatRequest.class, beat -> keys(Kind.LOCK, List.of(beat.getPrimaryLock())));
    add(
        WriteRequest.class,
        write ->
            write.getBatch().getPairsList().stream()
                .map(pair -> KeyAccess.of(kindOf(pair), bytes(pair.getKey())))
                .toList());
  }

  /** Raw keys have column families of their own, so they never are the keys of a table. */
  private void addRaw() {
    fixed(
        Kind.READ,
        RawGetRequest.class,
        RawBatchGetRequest.class,
        RawScanRequest.class,
        RawBatchScanRequest.class,
        RawGetKeyTTLRequest.class,
        RawChecksumRequest.class,
        RawCoprocessorRequest.class);
    fixed(Kind.OVERWRITE, RawPutRequest.class, RawBatchPutRequest.class);
    fixed(
        Kind.DELETE,
        RawDeleteRequest.class,
        RawBatchDeleteRequest.class,
        RawDeleteRangeRequest.class);
    add(
        RawCASRequest.class,
        swap ->
            List.of(
                KeyAccess.outsideTables(Kind.READ),
                KeyAccess.outsideTables(swap.getDelete() ? Kind.DELETE : Kind.OVERWRITE)));
    add(
        RawWriteRequest.class,
        write ->
            write.getBatch().getPairsList().stream()
                .map(RequestAccesses::kindOf)
                .distinct()
                .map(KeyAccess::outsideTables)
                .toList());
  }

  List<KeyAccess> of(Object request) {
    Function<Object, List<KeyAccess>> accesses = byType.get(request.getClass());
    return accesses == null ? UNCONFINED : accesses.apply(request);
  }

  private <Q> void add(Class<Q> type, Function<Q, List<KeyAccess>> accesses) {
    byType.put(type, request -> accesses.apply(type.cast(request)));
  }

  private void fixed(Kind kind, Class<?>... types) {
    List<KeyAccess> accesses = List.of(KeyAccess.outsideTables(kind));
    for (Class<?> type : types) {
      byType.put(type, request -> accesses);
    }
  }

  /**
   * Returns the accesses of transactional mutations.
   *
   * @param pessimistic whether the store may skip the check that an inserted key does not exist
   */
  static List<KeyAccess> mutations(List<Mutation> mutations, boolean pessimistic) {
    List<KeyAccess> accesses = new ArrayList<>(mutations.size());
    for (Mutation mutation : mutations) {
      Kind kind =
          switch (mutation.getOp()) {
            case Put -> pessimistic ? Kind.OVERWRITE : Kind.PUT;
            case Insert -> pessimistic ? Kind.OVERWRITE : Kind.INSERT;
            case Del -> Kind.DELETE;
            case Lock, CheckNotExists -> Kind.LOCK;
            default -> Kind.UNCONFINED;
          };
      Bytes key = bytes(mutation.getKey());
      Bytes value = isMetadata(mutation) ? bytes(mutation.getValue()) : Bytes.EMPTY;
      accesses.add(new KeyAccess(kind, key, key.next(), value));
    }
    return accesses;
  }

  @SuppressWarnings("deprecation") // Older clients send only split_key.
  private static List<KeyAccess> splits(SplitRegionRequest split) {
    // A raw split key is not encoded, so it can be inside any table.
    return split.getIsRawKv()
        ? List.of(KeyAccess.outsideTables(Kind.SPLIT))
        : keys(
            Kind.SPLIT,
            split.getSplitKeysCount() == 0
                ? List.of(split.getSplitKey())
                : split.getSplitKeysList());
  }

  static boolean isMetadata(Mutation mutation) {
    return !mutation.getKey().isEmpty() && mutation.getKey().byteAt(0) == 'm';
  }

  private static Kind kindOf(Pair pair) {
    return switch (pair.getOp()) {
      case Put -> Kind.OVERWRITE;
      case Delete -> Kind.DELETE;
      case UNRECOGNIZED -> Kind.UNCONFINED;
    };
  }

  private static List<KeyAccess> keys(Kind kind, List<ByteString> keys) {
    return keys.stream().map(key -> KeyAccess.of(kind, bytes(key))).toList();
  }

  private static List<KeyAccess> ranges(List<KeyRange> ranges) {
    return ranges.stream().map(each -> range(Kind.READ, each.getStart(), each.getEnd())).toList();
  }

  private static KeyAccess range(Kind kind, ByteString start, ByteString end) {
    return KeyAccess.of(kind, bytes(start), bytes(end));
  }

  static Bytes bytes(ByteString bytes) {
    return Bytes.wrap(bytes.toByteArray());
  }
}
