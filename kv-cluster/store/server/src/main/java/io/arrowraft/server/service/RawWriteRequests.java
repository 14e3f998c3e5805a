package io.arrowraft.server.service;

import com.google.protobuf.ByteString;
import io.arrowraft.keys.Bytes;
import io.arrowraft.proto.errorpb.Error;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.kvrpcpb.KvPair;
import io.arrowraft.proto.kvrpcpb.RawBatchDeleteRequest;
import io.arrowraft.proto.kvrpcpb.RawBatchDeleteResponse;
import io.arrowraft.proto.kvrpcpb.RawBatchPutRequest;
import io.arrowraft.proto.kvrpcpb.RawBatchPutResponse;
import io.arrowraft.proto.kvrpcpb.RawCASRequest;
import io.arrowraft.proto.kvrpcpb.RawCASResponse;
import io.arrowraft.proto.kvrpcpb.RawDeleteRangeRequest;
import io.arrowraft.proto.kvrpcpb.RawDeleteRangeResponse;
import io.arrowraft.proto.kvrpcpb.RawDeleteRequest;
import io.arrowraft.proto.kvrpcpb.RawDeleteResponse;
import io.arrowraft.proto.kvrpcpb.RawPutRequest;
import io.arrowraft.proto.kvrpcpb.RawPutResponse;
import io.arrowraft.runtime.rpc.RpcCall;
import io.arrowraft.server.raw.RawCompareAndSwap;
import io.arrowraft.server.raw.RawDeleteRange;
import io.arrowraft.server.raw.RawWrite;
import io.arrowraft.server.region.RegionContext;
import io.arrowraft.server.txn.WriteCommand;
import io.arrowraft.server.txn.WriteScheduler;
import io.arrowraft.storage.engine.ColumnFamily;
import io.arrowraft.storage.txn.RawValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Handles raw key-value write requests. */
final class RawWriteRequests {

  private final RequestGate gate;
  private final RequestResponder responder;
  private final WriteScheduler scheduler;

  RawWriteRequests(RequestGate gate, RequestResponder responder, WriteScheduler scheduler) {
    this.gate = gate;
    this.responder = responder;
    this.scheduler = scheduler;
  }

  CompletionStage<RawPutResponse> put(RawPutRequest request, RpcCall call) {
    return write(
        request.getContext(),
        request.getCf(),
        call,
        form(
            error -> RawPutResponse.newBuilder().setRegionError(error).build(),
            error -> RawPutResponse.newBuilder().setError(error).build()),
        family ->
            new RawWrite(
                List.of(change(family, request.getKey(), request.getValue(), request.getTtl())),
                request.getForCas()),
        done -> RawPutResponse.getDefaultInstance());
  }

  CompletionStage<RawBatchPutResponse> batchPut(RawBatchPutRequest request, RpcCall call) {
    return write(
        request.getContext(),
        request.getCf(),
        call,
        form(
            error -> RawBatchPutResponse.newBuilder().setRegionError(error).build(),
            error -> RawBatchPutResponse.newBuilder().setError(error).build()),
        family -> new RawWrite(changes(family, request), request.getForCas()),
        done -> RawBatchPutResponse.getDefaultInstance());
  }

  CompletionStage<RawDeleteResponse> delete(RawDeleteRequest request, RpcCall call) {
    return write(
        request.getContext(),
        request.getCf(),
        call,
        form(
            error -> RawDeleteResponse.newBuilder().setRegionError(error).build(),
            error -> RawDeleteResponse.newBuilder().setError(error).build()),
        family ->
            new RawWrite(
                List.of(new RawWrite.Change(family, gate.rawKey(request.getKey()), null)),
                request.getForCas()),
        done -> RawDeleteResponse.getDefaultInstance());
  }

  CompletionStage<RawBatchDeleteResponse> batchDelete(RawBatchDeleteRequest request, RpcCall call) {
    return write(
        request.getContext(),
        request.getCf(),
        call,
        form(
            error -> RawBatchDeleteResponse.newBuilder().setRegionError(error).build(),
            error -> RawBatchDeleteResponse.newBuilder().setError(error).build()),
        family ->
            new RawWrite(
                gate.rawKeys(request.getKeysList()).stream()
                    .map(key -> new RawWrite.Change(family, key, null))
                    .toList(),
                request.getForCas()),
        done -> RawBatchDeleteResponse.getDefaultInstance());
  }

  CompletionStage<RawDeleteRangeResponse> deleteRange(RawDeleteRangeRequest request, RpcCall call) {
    return write(
        request.getContext(),
        request.getCf(),
        call,
        form(
            error -> RawDeleteRangeResponse.newBuilder().setRegionError(error).build(),
            error -> RawDeleteRangeResponse.newBuilder().setError(error).build()),
        family -> {
          byte[] start = gate.rawBound(request.getStartKey());
          byte[] end = gate.rawBound(request.getEndKey());
          if (end.length > 0 && Arrays.compareUnsigned(start, end) > 0) {
            throw new InvalidStoreRequestException(
                "The end key of the range to delete is before its start key.");
          }
          return new RawDeleteRange(family, start, end);
        },
        done -> RawDeleteRangeResponse.getDefaultInstance());
  }

  CompletionStage<RawCASResponse> compareAndSwap(RawCASRequest request, RpcCall call) {
    return write(
        request.getContext(),
        request.getCf(),
        call,
        form(
            error -> RawCASResponse.newBuilder().setRegionError(error).build(),
            error -> RawCASResponse.newBuilder().setError(error).build()),
        family ->
            new RawCompareAndSwap(
                request.getPreviousNotExist()
                    ? Optional.empty()
                    : Optional.of(Bytes.wrap(request.getPreviousValue().toByteArray())),
                request.getDelete()
                    ? new RawWrite.Change(family, gate.rawKey(request.getKey()), null)
                    : change(family, request.getKey(), request.getValue(), request.getTtl()),
                gate.nowSeconds()),
        result -> {
          RawCASResponse.Builder response =
              RawCASResponse.newBuilder()
                  .setSucceed(result.swapped())
                  .setPreviousNotExist(result.previous().isEmpty());
          result
              .previous()
              .ifPresent(value -> response.setPreviousValue(RawReadRequests.wrap(value)));
          return response.build();
        });
  }

  private List<RawWrite.Change> changes(ColumnFamily family, RawBatchPutRequest request) {
    List<KvPair> pairs = request.getPairsList();
    int ttls = request.getTtlsCount();
    if (ttls > 1 && ttls != pairs.size()) {
      throw new InvalidStoreRequestException(
          "The batch has "
              + pairs.size()
              + " pairs but "
              + ttls
              + " ttls. Send one ttl for the batch, or one per pair.");
    }
    List<RawWrite.Change> changes = new ArrayList<>(pairs.size());
    for (int i = 0; i < pairs.size(); i++) {
      KvPair pair = pairs.get(i);
      changes.add(change(family, pair.getKey(), pair.getValue(), ttl(request, i)));
    }
    return changes;
  }

  @SuppressWarnings("deprecation") // Older clients send only the ttl field.
  private static long ttl(RawBatchPutRequest request, int index) {
    return switch (request.getTtlsCount()) {
      case 0 -> request.getTtl();
      case 1 -> request.getTtls(0);
      default -> request.getTtls(index);
    };
  }

  private RawWrite.Change change(
      ColumnFamily family, ByteString key, ByteString value, long ttlSeconds) {
    if (ttlSeconds < 0 || ttlSeconds > RawValue.TTL_SECONDS_MAX) {
      throw new InvalidStoreRequestException(
          "The ttl is too long: "
              + Long.toUnsignedString(ttlSeconds)
              + " seconds, and the limit is "
              + RawValue.TTL_SECONDS_MAX
              + ".");
    }
    return new RawWrite.Change(
        family,
        gate.rawKey(key),
        RawValue.withTtl(Bytes.wrap(value.toByteArray()), ttlSeconds, gate.nowSeconds()));
  }

  private static <R> ErrorResponseFactory<R> form(
      Function<Error, R> regionError, Function<String, R> error) {
    return ErrorResponseFactory.raw(regionError, error);
  }

  private <A, R> CompletionStage<R> write(
      Context context,
      String family,
      RpcCall call,
      ErrorResponseFactory<R> form,
      Function<ColumnFamily, WriteCommand<A>> command,
      Function<A, R> response) {
    return responder.respond(
        form,
        () -> {
          RegionContext region = gate.admitRaw(context, call);
          WriteCommand<A> write = command.apply(RawReadRequests.family(family));
          return scheduler.submit(region, write, call).thenApply(response);
        });
  }
}
