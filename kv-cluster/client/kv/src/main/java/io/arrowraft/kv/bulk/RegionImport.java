package io.arrowraft.kv.bulk;

import com.google.protobuf.ByteString;
import io.arrowraft.client.data.KeyValue;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.kv.keyvalue.Wire;
import io.arrowraft.kv.region.Region;
import io.arrowraft.kv.region.RegionBatch;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.region.RegionOutcome;
import io.arrowraft.kv.region.RegionRequest;
import io.arrowraft.kv.retry.Backoff;
import io.arrowraft.kv.retry.BackoffKind;
import io.arrowraft.proto.importsst.ImportSSTGrpc;
import io.arrowraft.proto.importsst.IngestResponse;
import io.arrowraft.proto.importsst.MultiIngestRequest;
import io.arrowraft.proto.importsst.Range;
import io.arrowraft.proto.importsst.SSTMeta;
import io.arrowraft.proto.ingest.CopyToReplicasRequest;
import io.arrowraft.proto.ingest.CopyToReplicasResponse;
import io.arrowraft.proto.ingest.ImportCopiesGrpc;
import io.arrowraft.proto.metapb.Peer;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcStatus;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Imports pairs into one region: stages them on the stores of all peers, then sends an ingest
 * request to the leader.
 */
final class RegionImport<Q, R> {
  private static final RpcMethod<MultiIngestRequest, IngestResponse> INGEST =
      RpcMethods.of(ImportSSTGrpc.getMultiIngestMethod());
  private static final RpcMethod<CopyToReplicasRequest, CopyToReplicasResponse> COPY =
      RpcMethods.of(ImportCopiesGrpc.getCopyToReplicasMethod());
  private static final Logger LOG = LoggerFactory.getLogger(RegionImport.class);

  private final RegionCalls calls;
  private final ImportKind<Q, R> kind;
  private final ImportOptions options;
  private final RandomGenerator random;

  /**
   * While this is set, pairs are uploaded to all stores at once, and one failure cancels the other
   * uploads. Otherwise every retry would leave unused files on the leader while a store is down.
   */
  private volatile boolean lastUploadFailed;

  /**
   * Creates a region import.
   *
   * @param random generates the UUIDs of the files
   */
  RegionImport(
      RegionCalls calls, ImportKind<Q, R> kind, ImportOptions options, RandomGenerator random) {
    this.calls = calls;
    this.kind = kind;
    this.options = options;
    this.random = random;
  }

  /**
   * Imports a batch into its region. Returns an empty list on success. Returns all pairs of the
   * batch if it must be retried, for example after a region change.
   */
  CompletableFuture<List<KeyValue>> run(RegionBatch<KeyValue> batch, Backoff backoff) {
    SSTMeta meta = meta(batch);
    List<Q> messages = messages(meta, batch.items());
    return addresses(batch.region(), backoff)
        .thenCompose(addresses -> uploadOnce(batch.region(), addresses, meta, messages, backoff))
        .whenComplete((metas, failure) -> lastUploadFailed = failure != null)
        .handle(
            (metas, failure) ->
                failure == null
                    ? ingest(batch, metas, backoff)
                    : afterFailure(batch, Async.cause(failure), backoff))
        .thenCompose(left -> left);
  }

  private List<Q> messages(SSTMeta meta, List<KeyValue> pairs) {
    List<Q> messages = new ArrayList<>();
    messages.add(kind.begin(meta));
    int from = 0;
    long bytes = 0;
    for (int i = 0; i < pairs.size(); i++) {
      bytes += pairs.get(i).key().length() + pairs.get(i).value().length();
      if (bytes >= options.messageBytes() || i == pairs.size() - 1) {
        messages.add(kind.batch(pairs.subList(from, i + 1)));
        from = i + 1;
        bytes = 0;
      }
    }
    return messages;
  }

  private SSTMeta meta(RegionBatch<KeyValue> batch) {
    List<KeyValue> pairs = batch.items();
    byte[] uuid =
        ByteBuffer.allocate(16).putLong(random.nextLong()).putLong(random.nextLong()).array();
    return SSTMeta.newBuilder()
        .setUuid(ByteString.copyFrom(uuid))
        .setRegionId(batch.region().id())
        .setRegionEpoch(batch.region().epoch())
        .setRange(
            Range.newBuilder()
                .setStart(regionKey(pairs.get(0)))
                .setEnd(regionKey(pairs.get(pairs.size() - 1))))
        .build();
  }

  private ByteString regionKey(KeyValue pair) {
    return Wire.of(kind.space().regionKey(pair.key()));
  }

  private CompletableFuture<List<String>> addresses(Region region, Backoff backoff) {
    CompletableFuture<List<String>> all = CompletableFuture.completedFuture(new ArrayList<>());
    for (Peer peer : region.peers()) {
      all =
          all.thenCombine(
              calls.storeAddress(peer.getStoreId(), backoff),
              (found, address) -> {
                found.add(
                    address.orElseThrow(
                        () ->
                            new RpcException(
                                RpcStatus.UNAVAILABLE,
                                "store "
                                    + peer.getStoreId()
                                    + " is unknown to the placement driver")));
                return found;
              });
    }
    return all;
  }

  /**
   * Uploads the pairs to the leader, which copies its files to the other stores, and then to every
   * store that did not get a copy.
   */
  private CompletableFuture<List<SSTMeta>> uploadOnce(
      Region region, List<String> addresses, SSTMeta meta, List<Q> messages, Backoff backoff) {
    int leader = region.peers().indexOf(region.leader());
    if (lastUploadFailed || addresses.size() == 1 || leader < 0) {
      return upload(addresses, messages, backoff);
    }
    String source = addresses.get(leader);
    return upload(List.of(source), messages, backoff)
        .thenCompose(
            built ->
                copy(source, meta, backoff)
                    .thenCompose(
                        copied -> {
                          List<String> rest =
                              IntStream.range(0, addresses.size())
                                  .filter(
                                      i ->
                                          i != leader
                                              && !copied.contains(
                                                  region.peers().get(i).getStoreId()))
                                  .mapToObj(addresses::get)
                                  .toList();
                          return rest.isEmpty()
                              ? CompletableFuture.completedFuture(built)
                              : upload(rest, messages, backoff)
                                  .thenApply(
                                      files -> requireSame(source, built, rest.get(0), files));
                        }));
  }

  /** Returns the ids of the stores that got a copy: none if the leader runs an earlier release. */
  private CompletableFuture<List<Long>> copy(String source, SSTMeta meta, Backoff backoff) {
    return calls
        .rpc()
        .call(
            source,
            COPY,
            CopyToReplicasRequest.newBuilder().setMeta(meta).build(),
            backoff.attemptTimeout(options.sliceTimeout()))
        .handleAsync(
            (response, failure) -> {
              if (failure == null) {
                return response.getStoreIdsList();
              }
              LOG.debug("The store at {} did not copy its files: {}", source, failure.toString());
              return List.of();
            },
            calls.loop());
  }

  /**
   * Uploads the messages to every store and returns the file metadata, on which all stores must
   * agree.
   */
  private CompletableFuture<List<SSTMeta>> upload(
      List<String> addresses, List<Q> messages, Backoff backoff) {
    List<StoreUpload<Q, R>> uploads = new ArrayList<>();
    List<CompletableFuture<R>> responses = new ArrayList<>();
    for (String address : addresses) {
      StoreUpload<Q, R> upload = new StoreUpload<>(calls.loop(), messages);
      uploads.add(upload);
      responses.add(
          upload.run(calls.rpc(), address, kind, backoff.attemptTimeout(options.sliceTimeout())));
    }
    for (CompletableFuture<R> response : responses) {
      response.whenComplete(
          (done, failure) -> {
            if (failure != null) {
              uploads.forEach(StoreUpload::cancel);
            }
          });
    }
    return CompletableFuture.allOf(responses.toArray(new CompletableFuture<?>[0]))
        .thenApply(none -> requireSameFiles(responses, addresses));
  }

  private List<SSTMeta> requireSameFiles(
      List<CompletableFuture<R>> responses, List<String> addresses) {
    List<SSTMeta> first = kind.metas(responses.get(0).join());
    for (int i = 1; i < responses.size(); i++) {
      requireSame(addresses.get(0), first, addresses.get(i), kind.metas(responses.get(i).join()));
    }
    return first;
  }

  private static List<SSTMeta> requireSame(
      String store, List<SSTMeta> files, String otherStore, List<SSTMeta> otherFiles) {
    if (!files.equals(otherFiles)) {
      throw new RpcException(
          RpcStatus.DATA_LOSS,
          "the stores at "
              + store
              + " and "
              + otherStore
              + " built different SST files from the same pairs");
    }
    return files;
  }

  private CompletableFuture<List<KeyValue>> ingest(
      RegionBatch<KeyValue> batch, List<SSTMeta> metas, Backoff backoff) {
    long counted = metas.stream().mapToLong(kind::pairsOf).sum();
    if (counted != batch.items().size()) {
      return CompletableFuture.failedFuture(
          new InvalidRequestException(
              ErrorCode.CORRUPT_DATA,
              "The stores of "
                  + batch.region()
                  + " reported "
                  + counted
                  + " imported pairs, but "
                  + batch.items().size()
                  + " were sent"));
    }
    RegionRequest<MultiIngestRequest, IngestResponse> request =
        new RegionRequest<>(
            INGEST,
            context ->
                MultiIngestRequest.newBuilder()
                    .setContext(context)
                    .addAllSsts(metas)
                    .setSkipRewriteRecord(true)
                    .build(),
            Wire.regionError(IngestResponse::hasError, IngestResponse::getError));
    return calls
        .send(batch.region(), request, backoff)
        .thenApply(
            outcome ->
                outcome instanceof RegionOutcome.Success<IngestResponse>
                    ? List.of()
                    : batch.items());
  }

  private CompletableFuture<List<KeyValue>> afterFailure(
      RegionBatch<KeyValue> batch, Throwable cause, Backoff backoff) {
    if (!(cause instanceof RpcException failed)) {
      return CompletableFuture.failedFuture(cause);
    }
    String reason = "Failed to upload pairs to " + batch.region() + ": " + failed.getMessage();
    return switch (failed.status()) {
      case INVALID_ARGUMENT, UNIMPLEMENTED, FAILED_PRECONDITION, OUT_OF_RANGE ->
          CompletableFuture.failedFuture(
              new InvalidRequestException(ErrorCode.REQUEST_REFUSED, reason, failed));
      case PERMISSION_DENIED ->
          CompletableFuture.failedFuture(
              new InvalidRequestException(ErrorCode.PERMISSION_DENIED, reason, failed));
      case RESOURCE_EXHAUSTED ->
          backoff.pause(BackoffKind.SERVER_BUSY, reason).thenApply(paused -> batch.items());
      default -> {
        // The region's peers may have moved, so invalidate the cached route.
        calls.invalidateRegion(batch.region());
        yield backoff
            .pause(BackoffKind.STORE_UNREACHABLE, reason)
            .thenApply(paused -> batch.items());
      }
    };
  }
}
