package io.arrowraft.coprocessor.read;

import io.arrowraft.coprocessor.read.grpc.BatchFrame;
import io.arrowraft.coprocessor.read.grpc.BatchFrameCodec;
import io.arrowraft.kv.coprocessor.CoprocessorCalls;
import io.arrowraft.proto.coprocessor.Request;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.rpc.RpcMethod;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.apache.arrow.memory.BufferAllocator;

/**
 * A thread-safe factory of table readers for one cluster. Create one per client, because the
 * transport caches the RPC method that this class defines.
 */
public final class TableReaders {
  private final RegionTableReader.Shared shared;
  private final ConcurrentMap<BuildSideSender.Transfer, CompletableFuture<Void>> transfers =
      new ConcurrentHashMap<>();

  /**
   * Creates a factory whose readers block while they wait.
   *
   * @param allocator the allocator for all readers' buffers; must outlive the readers and the
   *     client
   */
  public TableReaders(CoprocessorCalls calls, TimeSource time, BufferAllocator allocator) {
    this(calls, time, WaitStrategy.BLOCKING, allocator);
  }

  /** Creates a factory whose readers use a custom wait strategy. */
  public TableReaders(
      CoprocessorCalls calls, TimeSource time, WaitStrategy waiting, BufferAllocator allocator) {
    RpcMethod<Request, BatchFrame> method =
        new RpcMethod<>(
            CoprocessorCalls.STREAM.service(),
            CoprocessorCalls.STREAM.name(),
            CoprocessorCalls.STREAM.kind(),
            CoprocessorCalls.STREAM.requests(),
            new BatchFrameCodec(allocator));
    shared =
        new RegionTableReader.Shared(calls, method, new ScanSplits(), time, waiting, allocator);
  }

  /** Starts a read. Blocks until the first regions are located. */
  public TableReader open(ReadRequest request) {
    BuildSideSender buildSides =
        new BuildSideSender(shared.calls(), shared.method(), request, shared.waiting(), transfers);
    return new RegionTableReader(shared, request, buildSides);
  }
}
