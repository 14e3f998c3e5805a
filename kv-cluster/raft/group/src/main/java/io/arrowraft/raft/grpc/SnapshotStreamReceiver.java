package io.arrowraft.raft.grpc;

import io.arrowraft.proto.raft.SnapshotContent;
import io.arrowraft.proto.raft.SnapshotEnd;
import io.arrowraft.proto.raft.SnapshotHeader;
import io.arrowraft.proto.raft.SnapshotPiece;
import io.arrowraft.proto.raft.SnapshotReceipt;
import io.arrowraft.raft.core.Message;
import io.arrowraft.raft.transport.RaftEnvelope;
import io.arrowraft.raft.transport.RaftReceiver;
import io.arrowraft.raft.transport.SnapshotSink;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives one snapshot. The next chunk is requested only after the sink has stored the previous
 * chunk, so stream callbacks and sink callbacks alternate. Synchronization makes each callback's
 * writes visible to the next, and allows a stream error to be handled at any time.
 */
final class SnapshotStreamReceiver implements RpcReceiver<SnapshotPiece> {
  private static final Logger log = LoggerFactory.getLogger(SnapshotStreamReceiver.class);

  private final long storeId;
  private final RaftReceiver receiver;
  private final RpcStream<SnapshotReceipt> responses;
  private RaftEnvelope envelope;
  private SnapshotSink sink;
  private boolean finished;
  private long pieces;
  private long bytes;

  SnapshotStreamReceiver(
      long storeId, RaftReceiver receiver, RpcStream<SnapshotReceipt> responses) {
    this.storeId = storeId;
    this.receiver = receiver;
    this.responses = responses;
  }

  @Override
  public synchronized void onMessage(SnapshotPiece piece) {
    if (finished) {
      return;
    }
    try {
      switch (piece.getPartCase()) {
        case HEADER -> onHeader(piece.getHeader());
        case CONTENT -> onContent(piece.getContent());
        case END -> onEnd(piece.getEnd());
        case PART_NOT_SET -> reject(RpcStatus.INVALID_ARGUMENT, "Received an empty snapshot chunk");
      }
    } catch (IllegalArgumentException malformed) {
      reject(RpcStatus.INVALID_ARGUMENT, String.valueOf(malformed.getMessage()));
    } catch (RpcException malformed) {
      reject(malformed.status(), malformed.getMessage());
    }
  }

  private void onHeader(SnapshotHeader header) {
    if (sink != null || header.getToStore() != storeId) {
      RpcException misdirected = RaftRpcService.misdirected(storeId, header.getToStore());
      reject(misdirected.status(), misdirected.getMessage());
      return;
    }
    envelope =
        MessageCodec.decode(header.getEnvelope(), header.getFromStore(), header.getToStore());
    if (!(envelope.message() instanceof Message.InstallSnapshot)) {
      reject(
          RpcStatus.INVALID_ARGUMENT,
          "The snapshot header does not contain an InstallSnapshot message");
      return;
    }
    Optional<SnapshotSink> opened = receiver.receiveSnapshot(envelope);
    if (opened.isEmpty()) {
      reject(RpcStatus.FAILED_PRECONDITION, "The receiver rejected the snapshot");
      return;
    }
    sink = opened.get();
    responses.request(1);
  }

  private void onContent(SnapshotContent content) {
    byte[] data = content.getData().toByteArray();
    if (sink == null || Checksums.crc32c(data) != content.getChecksum()) {
      reject(RpcStatus.DATA_LOSS, "A snapshot chunk is corrupt or out of order");
      return;
    }
    pieces++;
    bytes += data.length;
    sink.write(data)
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                reject(RpcStatus.INTERNAL, "Failed to store the snapshot: " + failure);
              } else {
                responses.request(1);
              }
            });
  }

  private void onEnd(SnapshotEnd end) {
    if (sink == null || end.getPieces() != pieces || end.getBytes() != bytes) {
      reject(RpcStatus.DATA_LOSS, "The snapshot is incomplete");
      return;
    }
    sink.finish()
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                reject(RpcStatus.INTERNAL, "Failed to store the snapshot: " + failure);
              } else {
                deliver();
              }
            });
  }

  private synchronized void deliver() {
    if (finished) {
      return;
    }
    finished = true;
    receiver.receive(envelope);
    responses.send(SnapshotReceipt.getDefaultInstance());
    responses.complete();
  }

  private synchronized void reject(RpcStatus status, String reason) {
    if (finished) {
      return;
    }
    abort(reason);
    responses.fail(new RpcException(status, reason));
  }

  private void abort(String reason) {
    finished = true;
    log.atInfo()
        .addKeyValue("pieces", pieces)
        .addKeyValue("reason", reason)
        .log("Failed to receive a snapshot");
    if (sink != null) {
      sink.abort();
    }
  }

  @Override
  public void onComplete() {
    // Completeness is signaled by the END message, not by the end of the stream.
  }

  @Override
  public synchronized void onError(RpcException failure) {
    if (!finished) {
      abort(failure.toString());
    }
  }
}
