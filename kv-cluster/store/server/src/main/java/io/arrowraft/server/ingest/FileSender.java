package io.arrowraft.server.ingest;

import com.google.protobuf.UnsafeByteOperations;
import io.arrowraft.proto.importsst.SSTMeta;
import io.arrowraft.proto.ingest.ReceiveRequest;
import io.arrowraft.proto.ingest.ReceiveResponse;
import io.arrowraft.proto.store.StagedFile;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import io.arrowraft.storage.engine.SortedFiles;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Streams the staged files of one import stream to one store, subject to flow control. Files are
 * read on the workers, under this object's lock, which transport threads never take.
 */
final class FileSender implements RpcReceiver<ReceiveResponse> {
  private static final int CHUNK_BYTES = 256 << 10;

  private final SortedFiles files;
  private final Executor workers;
  private final SSTMeta meta;
  private final ArrayDeque<StagedFile> unsent;
  private final CompletableFuture<Void> done = new CompletableFuture<>();
  private volatile RpcStream<ReceiveRequest> stream;

  /** The number of bytes of the first unsent file that were sent already. */
  private long offset;

  /**
   * Creates a sender.
   *
   * @param records at least one
   */
  FileSender(SortedFiles files, Executor workers, SSTMeta meta, List<StagedFile> records) {
    this.files = files;
    this.workers = workers;
    this.meta = meta;
    this.unsent = new ArrayDeque<>(records);
  }

  /** Starts the stream. The result completes once the store has made the files durable. */
  CompletionStage<Void> send(ReplicaFiles replicas, long storeId, Duration timeout) {
    return replicas
        .send(storeId, timeout, this)
        .thenCompose(
            opened -> {
              opened.request(1);
              opened.send(ReceiveRequest.newBuilder().setMeta(meta).build());
              opened.send(ReceiveRequest.newBuilder().setFile(unsent.getFirst()).build());
              stream = opened;
              onReady();
              return done;
            });
  }

  @Override
  public void onReady() {
    if (stream == null) {
      return;
    }
    try {
      workers.execute(this::advance);
    } catch (RejectedExecutionException full) {
      abort(full);
    }
  }

  private synchronized void advance() {
    try {
      while (!unsent.isEmpty() && !done.isDone() && stream.isReady()) {
        byte[] chunk = files.read(unsent.getFirst().getName(), offset, CHUNK_BYTES);
        offset += chunk.length;
        if (chunk.length > 0) {
          stream.send(
              ReceiveRequest.newBuilder().setData(UnsafeByteOperations.unsafeWrap(chunk)).build());
        } else {
          nextFile();
        }
      }
    } catch (RuntimeException failure) {
      abort(failure);
    }
  }

  private void nextFile() {
    unsent.removeFirst();
    offset = 0;
    if (unsent.isEmpty()) {
      stream.complete();
    } else {
      stream.send(ReceiveRequest.newBuilder().setFile(unsent.getFirst()).build());
    }
  }

  private void abort(RuntimeException failure) {
    done.completeExceptionally(failure);
    stream.fail(new RpcException(RpcStatus.CANCELLED, "The copy was cancelled: " + failure));
  }

  @Override
  public void onMessage(ReceiveResponse response) {
    done.complete(null);
  }

  @Override
  public void onComplete() {
    onError(new RpcException(RpcStatus.INTERNAL, "The stream closed without a response."));
  }

  @Override
  public void onError(RpcException failure) {
    done.completeExceptionally(failure);
  }
}
