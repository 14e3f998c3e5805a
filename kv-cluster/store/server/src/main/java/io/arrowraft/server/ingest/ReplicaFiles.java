package io.arrowraft.server.ingest;

import com.google.protobuf.ByteString;
import io.arrowraft.proto.ingest.ReceiveRequest;
import io.arrowraft.proto.ingest.ReceiveResponse;
import io.arrowraft.proto.store.StagedFile;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Queries other stores about their staged files, and sends them copies. Thread-safe. */
public interface ReplicaFiles {
  /**
   * Checks that a store has the given files and renews their TTL.
   *
   * @return names of the files that are missing or have different content; fails if the store does
   *     not respond
   */
  CompletionStage<List<String>> hold(long storeId, List<StagedFile> files);

  /**
   * Fetches the time from which the TTLs of an import stream's key-value pairs are counted, as
   * assigned by a store's {@link StreamTtlStartTimes}.
   *
   * @return seconds since the epoch; fails if the store does not respond
   */
  CompletionStage<Long> since(long storeId, ByteString uuid);

  /**
   * Opens a stream on which a store receives copies of staged files.
   *
   * @param timeout the timeout of the whole stream
   */
  CompletionStage<RpcStream<ReceiveRequest>> send(
      long storeId, Duration timeout, RpcReceiver<ReceiveResponse> responses);
}
