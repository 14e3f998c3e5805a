package io.arrowraft.server.coprocessor;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.coprocessor.Response;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.server.region.ResponseMemory;
import io.arrowraft.server.txn.ResponseTooLargeException;
import java.util.concurrent.CompletableFuture;

/**
 * Merges a plan's responses into a single response whose data is the concatenation of the batches.
 */
final class UnaryCollector implements ResponseSink {
  private final long bytesMax;
  private final ResponseMemory memory;
  private final CompletableFuture<Response> result = new CompletableFuture<>();
  private ByteString data = ByteString.EMPTY;
  private Response last = Response.getDefaultInstance();

  /**
   * Creates a collector.
   *
   * @param bytesMax maximum total size of the batches
   * @param memory reservation that grows with the collected batches
   */
  UnaryCollector(long bytesMax, ResponseMemory memory) {
    this.bytesMax = bytesMax;
    this.memory = memory;
  }

  CompletableFuture<Response> result() {
    return result;
  }

  @Override
  public boolean isReady() {
    return true;
  }

  @Override
  public void send(Response response) {
    if (!response.getData().isEmpty()) {
      if (data.size() + (long) response.getData().size() > bytesMax) {
        throw new ResponseTooLargeException("coprocessor request", bytesMax);
      }
      memory.atLeast(data.size() + (long) response.getData().size());
      // Copy the bytes, because the plan reuses the buffer for its next batch.
      data = data.concat(ByteString.copyFrom(response.getData().asReadOnlyByteBuffer()));
    }
    // A plan may end with two responses: the confirmed range, then the lock that stopped it.
    last = last.toBuilder().mergeFrom(response.toBuilder().clearData().build()).build();
  }

  @Override
  public void complete() {
    boolean rejected = last.hasRegionError() || !last.getOtherError().isEmpty();
    result.complete(rejected ? last : last.toBuilder().setData(data).build());
  }

  @Override
  public void fail(RpcException failure) {
    result.completeExceptionally(failure);
  }
}
