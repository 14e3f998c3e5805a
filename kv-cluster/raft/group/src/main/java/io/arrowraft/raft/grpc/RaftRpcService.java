package io.arrowraft.raft.grpc;

import io.arrowraft.proto.raft.Envelope;
import io.arrowraft.proto.raft.MessageBatch;
import io.arrowraft.proto.raft.StreamClosed;
import io.arrowraft.raft.transport.RaftReceiver;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import java.util.function.LongSupplier;

/**
 * The receiving side of the Raft transport, an RPC service that is bound alongside the node's other
 * services.
 */
public final class RaftRpcService {
  /** Flow control window of one stream, in batches. */
  private static final int BATCHES_REQUESTED = 16;

  private RaftRpcService() {}

  /**
   * Creates the service.
   *
   * @param storeId the ID of this store or placement driver member; streams addressed to another ID
   *     are rejected
   */
  public static RpcService of(long storeId, RaftReceiver receiver) {
    return of(() -> storeId, receiver);
  }

  /**
   * Creates the service for a node whose ID may not be known yet.
   *
   * @param storeId queried for each new stream; returns 0 while the ID is unknown, in which case
   *     all streams are rejected
   */
  public static RpcService of(LongSupplier storeId, RaftReceiver receiver) {
    return RpcService.named(RaftMethods.SEND.service()).stream(
            RaftMethods.SEND,
            (responses, call) -> {
              call.expedite();
              responses.request(BATCHES_REQUESTED);
              return new Batches(storeId.getAsLong(), receiver, responses);
            })
        .stream(
            RaftMethods.SEND_SNAPSHOT,
            (responses, call) -> {
              responses.request(1);
              return new SnapshotStreamReceiver(storeId.getAsLong(), receiver, responses);
            })
        .build();
  }

  static RpcException misdirected(long storeId, long toStore) {
    return new RpcException(
        RpcStatus.FAILED_PRECONDITION, "This is store " + storeId + ", not store " + toStore);
  }

  private static final class Batches implements RpcReceiver<MessageBatch> {
    private final long storeId;
    private final RaftReceiver receiver;
    private final RpcStream<StreamClosed> responses;
    private boolean closed;

    Batches(long storeId, RaftReceiver receiver, RpcStream<StreamClosed> responses) {
      this.storeId = storeId;
      this.receiver = receiver;
      this.responses = responses;
    }

    @Override
    public void onMessage(MessageBatch batch) {
      if (closed) {
        return;
      }
      if (batch.getToStore() != storeId) {
        closed = true;
        responses.fail(misdirected(storeId, batch.getToStore()));
        return;
      }
      try {
        for (Envelope envelope : batch.getEnvelopesList()) {
          receiver.receive(MessageCodec.decode(envelope, batch.getFromStore(), batch.getToStore()));
        }
        responses.request(1);
      } catch (RpcException | IllegalArgumentException malformed) {
        closed = true;
        responses.fail(
            new RpcException(
                RpcStatus.INVALID_ARGUMENT, String.valueOf(malformed.getMessage()), malformed));
      }
    }

    @Override
    public void onComplete() {
      responses.send(StreamClosed.getDefaultInstance());
      responses.complete();
    }

    @Override
    public void onError(RpcException failure) {
      // The sender opens a new stream, and Raft retransmits the lost messages.
      closed = true;
    }
  }
}
