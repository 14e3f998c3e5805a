package io.arrowraft.embedded;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.kv.region.RegionRequest;
import io.arrowraft.proto.kvrpcpb.BatchGetRequest;
import io.arrowraft.proto.kvrpcpb.BatchRollbackRequest;
import io.arrowraft.proto.kvrpcpb.CheckTxnStatusRequest;
import io.arrowraft.proto.kvrpcpb.CheckTxnStatusResponse;
import io.arrowraft.proto.kvrpcpb.CommitRequest;
import io.arrowraft.proto.kvrpcpb.Context;
import io.arrowraft.proto.kvrpcpb.GetRequest;
import io.arrowraft.proto.kvrpcpb.KeyError;
import io.arrowraft.proto.kvrpcpb.Mutation;
import io.arrowraft.proto.kvrpcpb.MvccGetByKeyRequest;
import io.arrowraft.proto.kvrpcpb.PrewriteRequest;
import io.arrowraft.proto.kvrpcpb.ScanLockRequest;
import io.arrowraft.proto.kvrpcpb.ScanLockResponse;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Sends the requests of a transaction one by one, in any order and with any timestamps. */
record RawTransaction(AsyncClient caller, long startTs, Bytes primary) {
  KeyError prewrite(Bytes key, UnaryOperator<PrewriteRequest.Builder> options) {
    PrewriteRequest.Builder request =
        options.apply(
            PrewriteRequest.newBuilder()
                .addMutations(Mutation.newBuilder().setKey(wire(key)).setValue(wire(key)))
                .setPrimaryLock(wire(primary))
                .setStartVersion(startTs)
                .setLockTtl(60_000));
    return send(TikvGrpc.getKvPrewriteMethod(), request, key).getErrorsList().stream()
        .findFirst()
        .orElse(KeyError.getDefaultInstance());
  }

  KeyError commit(Bytes key, long commitTs) {
    return send(
            TikvGrpc.getKvCommitMethod(),
            CommitRequest.newBuilder()
                .addKeys(wire(key))
                .setStartVersion(startTs)
                .setCommitVersion(commitTs),
            key)
        .getError();
  }

  KeyError rollBack(Bytes key) {
    return send(
            TikvGrpc.getKvBatchRollbackMethod(),
            BatchRollbackRequest.newBuilder().addKeys(wire(key)).setStartVersion(startTs),
            key)
        .getError();
  }

  CheckTxnStatusResponse status() {
    return send(
        TikvGrpc.getKvCheckTxnStatusMethod(),
        CheckTxnStatusRequest.newBuilder().setPrimaryKey(wire(primary)).setLockTs(startTs),
        primary);
  }

  ScanLockResponse scanLocks(KeyRange range) {
    return send(
        TikvGrpc.getKvScanLockMethod(),
        ScanLockRequest.newBuilder()
            .setStartKey(wire(range.start()))
            .setEndKey(wire(range.end()))
            .setMaxVersion(startTs),
        range.start());
  }

  /** Returns the responses of several kinds of requests that encounter the lock on a key. */
  List<Message> inspect(Bytes key) {
    return List.of(
        send(
            TikvGrpc.getKvGetMethod(),
            GetRequest.newBuilder().setKey(wire(key)).setVersion(startTs),
            key),
        send(
            TikvGrpc.getKvBatchGetMethod(),
            BatchGetRequest.newBuilder().addKeys(wire(key)).setVersion(startTs),
            key),
        send(
            TikvGrpc.getMvccGetByKeyMethod(),
            MvccGetByKeyRequest.newBuilder().setKey(wire(key)),
            key),
        scanLocks(KeyRange.point(key)),
        prewrite(key, request -> request));
  }

  @SuppressWarnings("unchecked") // The builder is that of the method's request.
  private <Q, R extends Message> R send(
      MethodDescriptor<Q, R> method, Message.Builder request, Bytes key) {
    FieldDescriptor field = request.getDescriptorForType().findFieldByName("context");
    return call(
        caller,
        RpcMethods.of(method),
        context -> (Q) request.setField(field, context).build(),
        key);
  }

  /** Sends a request to the leader of the region that contains a key. */
  static <Q, R extends Message> R call(
      AsyncClient caller, RpcMethod<Q, R> method, Function<Context, Q> request, Bytes key) {
    RegionRequest<Q, R> routed =
        new RegionRequest<>(
            method,
            request::apply,
            response -> {
              var field = response.getDescriptorForType().findFieldByName("region_error");
              return response.hasField(field)
                  ? Optional.of((io.arrowraft.proto.errorpb.Error) response.getField(field))
                  : Optional.empty();
            });
    return caller.await(caller.transactions().call(key, routed));
  }

  private static ByteString wire(Bytes bytes) {
    return ByteString.copyFrom(bytes.unsafeArray());
  }
}
