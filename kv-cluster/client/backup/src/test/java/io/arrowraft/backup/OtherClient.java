package io.arrowraft.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.Memcomparable;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.region.RegionRequest;
import io.arrowraft.proto.importsst.ImportSSTGrpc;
import io.arrowraft.proto.importsst.IngestResponse;
import io.arrowraft.proto.importsst.MultiIngestRequest;
import io.arrowraft.proto.importsst.Pair;
import io.arrowraft.proto.importsst.SSTMeta;
import io.arrowraft.proto.importsst.WriteBatch;
import io.arrowraft.proto.importsst.WriteRequest;
import io.arrowraft.proto.importsst.WriteResponse;
import io.arrowraft.proto.kvrpcpb.DeleteRangeRequest;
import io.arrowraft.proto.kvrpcpb.DeleteRangeResponse;
import io.arrowraft.proto.metapb.Region;
import io.arrowraft.proto.tikvpb.TikvGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Bypasses transactions with the plain TiKV protocol, within one region. */
record OtherClient(BackupTestCluster target) {
  void importVersion(String key, String value, Timestamp commit) {
    AsyncClient client = target.client();
    Region region =
        target
            .await(client.placement().region(Bytes.wrap(Memcomparable.encode(Bytes.ofUtf8(key)))))
            .orElseThrow()
            .meta();
    SSTMeta meta =
        SSTMeta.newBuilder()
            .setUuid(ByteString.copyFromUtf8(commit.toString().substring(2)))
            .setRegionId(region.getId())
            .setRegionEpoch(region.getRegionEpoch())
            .build();
    Pair pair = Pair.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build();
    WriteBatch batch = WriteBatch.newBuilder().setCommitTs(commit.value()).addPairs(pair).build();
    List<List<SSTMeta>> staged =
        target.cluster().storeAddresses().stream()
            .map(store -> upload(store, meta, batch))
            .toList();
    RegionRequest<MultiIngestRequest, IngestResponse> ingest =
        new RegionRequest<>(
            RpcMethods.of(ImportSSTGrpc.getMultiIngestMethod()),
            context ->
                MultiIngestRequest.newBuilder()
                    .setContext(context)
                    .addAllSsts(staged.get(0))
                    .build(),
            response -> Optional.of(response.getError()).filter(error -> response.hasError()));
    target.await(client.transactions().call(Bytes.ofUtf8(key), ingest));
  }

  void deleteRange(String start, String end) {
    RegionRequest<DeleteRangeRequest, DeleteRangeResponse> delete =
        new RegionRequest<>(
            RpcMethods.of(TikvGrpc.getKvDeleteRangeMethod()),
            context ->
                DeleteRangeRequest.newBuilder()
                    .setContext(context)
                    .setStartKey(bytes(start))
                    .setEndKey(bytes(end))
                    .build(),
            response ->
                Optional.of(response.getRegionError()).filter(error -> response.hasRegionError()));
    assertThat(
            target
                .await(target.client().transactions().call(Bytes.ofUtf8(start), delete))
                .getError())
        .isEmpty();
  }

  private List<SSTMeta> upload(String store, SSTMeta meta, WriteBatch batch) {
    CompletableFuture<WriteResponse> response = new CompletableFuture<>();
    RpcReceiver<WriteResponse> receiver =
        new RpcReceiver<>() {
          @Override
          public void onMessage(WriteResponse message) {
            response.complete(message);
          }

          @Override
          public void onComplete() {
            response.completeExceptionally(new IllegalStateException("no response"));
          }

          @Override
          public void onError(RpcException failure) {
            response.completeExceptionally(failure);
          }
        };
    RpcStream<WriteRequest> stream =
        target
            .client()
            .calls()
            .rpc()
            .open(
                store,
                RpcMethods.of(ImportSSTGrpc.getWriteMethod()),
                Duration.ofMinutes(1),
                receiver);
    stream.request(1);
    stream.send(WriteRequest.newBuilder().setMeta(meta).build());
    stream.send(WriteRequest.newBuilder().setBatch(batch).build());
    stream.complete();
    return target.await(response).getMetasList();
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }
}
