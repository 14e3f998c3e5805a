package io.arrowraft.server.peer;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.ingest.ReceiveRequest;
import io.arrowraft.proto.ingest.ReceiveResponse;
import io.arrowraft.proto.ingest.SinceRequest;
import io.arrowraft.proto.ingest.SinceResponse;
import io.arrowraft.proto.ingest.StagedFilesGrpc;
import io.arrowraft.proto.store.StagedFile;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStream;
import io.arrowraft.server.ingest.ImportFixture;
import io.arrowraft.server.ingest.ReplicaFiles;
import io.arrowraft.server.ingest.StagedFiles;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** The store-to-store calls for staged files, with faults. All keys are store IDs. */
final class InProcessReplicaFiles implements ReplicaFiles {
  final TreeMap<Long, ImportFixture> imports = new TreeMap<>();
  final TreeMap<Long, StagedFiles> files = new TreeMap<>();
  final TreeSet<Long> unreachable = new TreeSet<>();
  final TreeMap<Long, UnaryOperator<ReceiveRequest>> inTransit = new TreeMap<>();

  /** A stream that delivers each message immediately, after applying {@code change} to it. */
  private record Pipe<T>(RpcReceiver<T> to, UnaryOperator<T> change) implements RpcStream<T> {
    @Override
    public void send(T message) {
      to.onMessage(change.apply(message));
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void request(int count) {}

    @Override
    public void complete() {
      to.onComplete();
    }

    @Override
    public void fail(RpcException failure) {
      to.onError(failure);
    }
  }

  @Override
  public CompletionStage<RpcStream<ReceiveRequest>> send(
      long storeId, Duration timeout, RpcReceiver<ReceiveResponse> responses) {
    if (unreachable.contains(storeId)) {
      return CompletableFuture.failedFuture(new IllegalStateException("store is unreachable"));
    }
    UnaryOperator<ReceiveRequest> change =
        inTransit.getOrDefault(storeId, UnaryOperator.identity());
    RpcReceiver<ReceiveRequest> store =
        imports
            .get(storeId)
            .open(
                StagedFilesGrpc.getReceiveMethod(),
                new Pipe<>(responses, UnaryOperator.identity()));
    return CompletableFuture.completedFuture(new Pipe<>(store, change));
  }

  @Override
  public CompletionStage<List<String>> hold(long store, List<StagedFile> requested) {
    return unreachable.contains(store)
        ? CompletableFuture.failedFuture(new IllegalStateException("store is unreachable"))
        : CompletableFuture.completedFuture(files.get(store).hold(requested));
  }

  @Override
  public CompletionStage<Long> since(long store, ByteString uuid) {
    return imports
        .get(store)
        .call(StagedFilesGrpc.getSinceMethod(), SinceRequest.newBuilder().setUuid(uuid).build())
        .thenApply(SinceResponse::getSeconds);
  }
}
