package io.arrowraft.raft.grpc;

import com.google.protobuf.UnsafeByteOperations;
import io.arrowraft.proto.raft.SnapshotContent;
import io.arrowraft.proto.raft.SnapshotEnd;
import io.arrowraft.proto.raft.SnapshotHeader;
import io.arrowraft.proto.raft.SnapshotPiece;
import io.arrowraft.proto.raft.SnapshotReceipt;
import io.arrowraft.raft.transport.RaftEnvelope;
import io.arrowraft.raft.transport.SnapshotSource;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends one snapshot, reading each chunk only when the stream is ready for it. Confined to the
 * transport's loop.
 */
final class SnapshotStreamSender implements RpcReceiver<SnapshotReceipt> {
  private static final Logger log = LoggerFactory.getLogger(SnapshotStreamSender.class);

  private final EventLoop loop;
  private final SnapshotSource source;
  private final BiConsumer<SnapshotStreamSender, Boolean> delivered;
  private RpcStream<SnapshotPiece> stream;
  private boolean reading;
  private boolean sentAll;
  private boolean received;
  private boolean finished;
  private long pieces;
  private long bytes;

  /**
   * Creates a snapshot transfer.
   *
   * @param delivered called once, on the loop, with the outcome
   */
  SnapshotStreamSender(
      EventLoop loop, SnapshotSource source, BiConsumer<SnapshotStreamSender, Boolean> delivered) {
    this.loop = loop;
    this.source = source;
    this.delivered = delivered;
  }

  void start(RpcClient client, String address, Duration timeout, RaftEnvelope envelope) {
    try {
      stream = client.open(address, RaftMethods.SEND_SNAPSHOT, timeout, this);
    } catch (RuntimeException openFailure) {
      fail(openFailure);
      return;
    }
    stream.request(1);
    stream.send(
        SnapshotPiece.newBuilder()
            .setHeader(
                SnapshotHeader.newBuilder()
                    .setFromStore(envelope.fromStore())
                    .setToStore(envelope.toStore())
                    .setEnvelope(MessageCodec.encode(envelope)))
            .build());
    pump();
  }

  private void pump() {
    if (finished || reading || sentAll || stream == null || !stream.isReady()) {
      return;
    }
    reading = true;
    source.next().whenComplete((piece, failure) -> loop.execute(() -> onPiece(piece, failure)));
  }

  private void onPiece(Optional<byte[]> piece, Throwable failure) {
    reading = false;
    if (finished) {
      source.close();
      return;
    }
    if (failure != null) {
      fail(failure);
      return;
    }
    if (piece.isPresent()) {
      sendContent(piece.get());
    } else {
      sentAll = true;
      stream.send(
          SnapshotPiece.newBuilder()
              .setEnd(SnapshotEnd.newBuilder().setPieces(pieces).setBytes(bytes))
              .build());
      stream.complete();
    }
    pump();
  }

  private void sendContent(byte[] data) {
    pieces++;
    bytes += data.length;
    stream.send(
        SnapshotPiece.newBuilder()
            .setContent(
                SnapshotContent.newBuilder()
                    .setData(UnsafeByteOperations.unsafeWrap(data))
                    .setChecksum(Checksums.crc32c(data)))
            .build());
  }

  @Override
  public void onMessage(SnapshotReceipt receipt) {
    loop.execute(() -> received = true);
  }

  @Override
  public void onComplete() {
    loop.execute(
        () -> {
          if (received) {
            end(true);
          } else {
            fail(
                new RpcException(
                    RpcStatus.INTERNAL,
                    "The receiver closed the stream without acknowledging the snapshot"));
          }
        });
  }

  @Override
  public void onError(RpcException failure) {
    loop.execute(() -> fail(failure));
  }

  @Override
  public void onReady() {
    loop.execute(this::pump);
  }

  void fail(Throwable failure) {
    if (finished) {
      return;
    }
    log.atInfo()
        .addKeyValue("pieces", pieces)
        .addKeyValue("bytes", bytes)
        .setCause(failure)
        .log("Failed to send a snapshot");
    if (stream != null) {
      stream.fail(
          new RpcException(RpcStatus.CANCELLED, "The sender aborted the snapshot transfer"));
    }
    end(false);
  }

  private void end(boolean success) {
    if (finished) {
      return;
    }
    finished = true;
    if (!reading) {
      source.close();
    }
    delivered.accept(this, success);
  }
}
