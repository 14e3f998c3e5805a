package io.arrowraft.server.service;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.proto.kvrpcpb.KeyRange;
import io.arrowraft.proto.kvrpcpb.LockInfo;
import io.arrowraft.proto.kvrpcpb.ReadIndexRequest;
import io.arrowraft.proto.kvrpcpb.ReadIndexResponse;
import io.arrowraft.proto.kvrpcpb.SplitRegionRequest;
import io.arrowraft.proto.kvrpcpb.SplitRegionResponse;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.region.RegionStore;
import io.arrowraft.server.txn.LockInfos;
import io.arrowraft.server.txn.MemoryLocks;
import io.arrowraft.storage.mvcc.LockedKey;
import io.arrowraft.storage.mvcc.ReadView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Handles region-level requests: split and read index. */
final class RegionAdminRequests {
  private final RequestGate gate;
  private final RequestResponder responder;
  private final RegionStore regions;
  private final MemoryLocks memoryLocks;

  RegionAdminRequests(
      RequestGate gate, RequestResponder responder, RegionStore regions, MemoryLocks memoryLocks) {
    this.gate = gate;
    this.responder = responder;
    this.regions = regions;
    this.memoryLocks = memoryLocks;
  }

  CompletionStage<SplitRegionResponse> split(SplitRegionRequest request, RpcCall call) {
    ErrorResponseFactory<SplitRegionResponse> form =
        request.getIsRawKv()
            ? ErrorResponseFactory.raw(
                RegionAdminRequests::regionError, RegionAdminRequests::invalid)
            : ErrorResponseFactory.transactional(
                RegionAdminRequests::regionError,
                error -> SplitRegionResponse.newBuilder().addErrors(error).build());
    return responder.respond(
        form,
        () -> {
          RegionContext region = gate.admit(request, request.getContext(), call);
          return regions
              .split(region, splitKeys(request))
              .thenApply(parts -> split(request.getIsRawKv() ? parts : EncodedBounds.of(parts)));
        });
  }

  private static SplitRegionResponse regionError(Error error) {
    return SplitRegionResponse.newBuilder().setRegionError(error).build();
  }

  private static SplitRegionResponse invalid(String message) {
    return SplitRegionResponse.newBuilder()
        .addErrors(KeyError.newBuilder().setAbort(message))
        .build();
  }

  @SuppressWarnings("deprecation") // Older clients send only split_key.
  private List<byte[]> splitKeys(SplitRegionRequest request) {
    List<ByteString> wanted = new ArrayList<>(request.getSplitKeysList());
    if (wanted.isEmpty() && !request.getSplitKey().isEmpty()) {
      wanted.add(request.getSplitKey());
    }
    if (wanted.isEmpty()) {
      throw new InvalidStoreRequestException("A split requires at least one key.");
    }
    List<byte[]> keys = new ArrayList<>(wanted.size());
    for (ByteString key : wanted) {
      if (key.isEmpty()) {
        throw new InvalidStoreRequestException("A split key must not be empty.");
      }
      byte[] plain = gate.key(key);
      keys.add(
          request.getIsRawKv()
              ? gate.api().version().stored(plain)
              : Memcomparable.encode(Bytes.wrap(plain)));
    }
    return keys;
  }

  @SuppressWarnings("deprecation") // Older clients read left and right.
  private static SplitRegionResponse split(List<Region> parts) {
    SplitRegionResponse.Builder response = SplitRegionResponse.newBuilder().addAllRegions(parts);
    if (parts.size() == 2) {
      response.setLeft(parts.get(0)).setRight(parts.get(1));
    }
    return response.build();
  }

  /**
   * Returns the log index that a replica must apply before reading at {@code start_ts}. If an
   * in-memory lock on the leader blocks the read, returns that lock instead.
   */
  CompletionStage<ReadIndexResponse> readIndex(ReadIndexRequest request, RpcCall call) {
    ErrorResponseFactory<ReadIndexResponse> form =
        new ErrorResponseFactory<>(
                error -> ReadIndexResponse.newBuilder().setRegionError(error).build(),
                RegionAdminRequests::lockedOnly,
                message -> {
                  throw new RpcException(RpcStatus.INVALID_ARGUMENT, message);
                })
            .withEncodedBounds();
    return responder.respond(
        form,
        () -> {
          RegionContext region = gate.admit(request, request.getContext(), call);
          ReadView view = ReadView.at(request.getStartTs());
          memoryLocks.observeRead(request.getStartTs());
          for (KeyRange range : request.getRangesList()) {
            Optional<LockedKey> blocking =
                memoryLocks.blocking(
                    Bytes.wrap(gate.bound(range.getStartKey())),
                    Bytes.wrap(gate.bound(range.getEndKey())),
                    view);
            if (blocking.isPresent()) {
              return CompletableFuture.completedFuture(locked(LockInfos.of(blocking.get())));
            }
          }
          return regions
              .readIndex(region)
              .thenApply(index -> ReadIndexResponse.newBuilder().setReadIndex(index).build());
        });
  }

  private static ReadIndexResponse lockedOnly(KeyError error) {
    return locked(error.getLocked());
  }

  private static ReadIndexResponse locked(LockInfo lock) {
    return ReadIndexResponse.newBuilder().setLocked(lock).build();
  }
}
