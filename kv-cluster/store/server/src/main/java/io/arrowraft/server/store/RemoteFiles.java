package io.arrowraft.server.store;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.ingest.HoldRequest;
import io.arrowraft.proto.ingest.HoldResponse;
import io.arrowraft.proto.ingest.ReceiveRequest;
import io.arrowraft.proto.ingest.ReceiveResponse;
import io.arrowraft.proto.ingest.SinceRequest;
import io.arrowraft.proto.ingest.SinceResponse;
import io.arrowraft.proto.store.StagedFile;
import io.arrowraft.raft.grpc.RaftAddressResolver;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStream;
import io.arrowraft.server.ingest.ImportServices;
import io.arrowraft.server.ingest.ReplicaFiles;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** A client for the staged-files service of other stores. */
final class RemoteFiles implements ReplicaFiles {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final RpcClient client;
  private final RaftAddressResolver addresses;

  RemoteFiles(RpcClient client, RaftAddressResolver addresses) {
    this.client = client;
    this.addresses = addresses;
  }

  @Override
  public CompletionStage<RpcStream<ReceiveRequest>> send(
      long storeId, Duration timeout, RpcReceiver<ReceiveResponse> responses) {
    return addresses
        .addressOf(storeId)
        .thenApply(address -> client.open(address, ImportServices.RECEIVE, timeout, responses));
  }

  @Override
  public CompletionStage<Long> since(long storeId, ByteString uuid) {
    SinceRequest request = SinceRequest.newBuilder().setUuid(uuid).build();
    return addresses
        .addressOf(storeId)
        .thenCompose(address -> client.call(address, ImportServices.SINCE, request, TIMEOUT))
        .thenApply(SinceResponse::getSeconds);
  }

  @Override
  public CompletionStage<List<String>> hold(long storeId, List<StagedFile> files) {
    HoldRequest request = HoldRequest.newBuilder().addAllFiles(files).build();
    return addresses
        .addressOf(storeId)
        .thenCompose(address -> client.call(address, ImportServices.HOLD, request, TIMEOUT))
        .thenApply(HoldResponse::getMissingList);
  }
}
