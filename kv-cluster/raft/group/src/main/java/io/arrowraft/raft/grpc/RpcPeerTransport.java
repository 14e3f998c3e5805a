package io.arrowraft.raft.grpc;

import io.arrowraft.raft.transport.PeerTransport;
import io.arrowraft.raft.transport.RaftEnvelope;
import io.arrowraft.raft.transport.SnapshotSource;
import io.arrowraft.raft.transport.UnreachablePeerListener;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * The sending side of the Raft transport, with one lazily opened stream per store. Messages are
 * written to their stream on the caller's thread; the transport's loop opens and reconnects
 * streams. Thread-safe.
 */
public final class RpcPeerTransport implements PeerTransport {
  private final long storeId;
  private final RpcTransportOptions options;
  private final EventLoop loop;
  private final RpcClient client;
  private final RaftAddressResolver addresses;
  private final UnreachablePeerListener unreachable;
  private final AtomicInteger snapshots = new AtomicInteger();
  private final ConcurrentMap<Long, StoreStream> streams = new ConcurrentSkipListMap<>();
  private final Set<SnapshotStreamSender> activeSnapshots = new LinkedHashSet<>();
  private volatile boolean closed;

  /**
   * Creates the transport.
   *
   * @param storeId the ID of this store or placement driver member
   * @param loop the loop that opens streams and sends snapshots
   * @param unreachable notified of each peer whose messages are dropped
   */
  public RpcPeerTransport(
      long storeId,
      RpcTransportOptions options,
      EventLoop loop,
      RpcClient client,
      RaftAddressResolver addresses,
      UnreachablePeerListener unreachable) {
    this.storeId = storeId;
    this.options = Objects.requireNonNull(options, "options");
    this.loop = loop;
    this.client = client;
    this.addresses = addresses;
    this.unreachable = unreachable;
  }

  @Override
  public void send(RaftEnvelope envelope) {
    sendAll(List.of(envelope));
  }

  @Override
  public void sendAll(List<RaftEnvelope> envelopes) {
    if (closed) {
      return;
    }
    Set<StoreStream> touched = new LinkedHashSet<>();
    for (RaftEnvelope envelope : envelopes) {
      StoreStream stream = streamTo(envelope.toStore());
      if (!stream.enqueue(envelope)) {
        unreachable.unreachable(envelope.groupId(), envelope.message().to());
      }
      touched.add(stream);
    }
    // A stream created concurrently with close() must not outlive the transport.
    touched.forEach(closed ? StoreStream::close : StoreStream::flush);
  }

  private StoreStream streamTo(long toStore) {
    return streams.computeIfAbsent(
        toStore,
        store -> new StoreStream(storeId, store, options, loop, client, addresses, unreachable));
  }

  @Override
  public void sendSnapshot(
      RaftEnvelope envelope, SnapshotSource source, Consumer<Boolean> delivered) {
    if (snapshots.incrementAndGet() > options.snapshotsMax()) {
      snapshots.decrementAndGet();
      source.close();
      delivered.accept(false);
      return;
    }
    SnapshotStreamSender sending =
        new SnapshotStreamSender(
            loop,
            source,
            (over, success) -> {
              activeSnapshots.remove(over);
              snapshots.decrementAndGet();
              delivered.accept(success);
            });
    CompletionStage<String> address = addresses.addressOf(envelope.toStore());
    address.whenComplete(
        (found, failure) ->
            loop.execute(
                () -> {
                  if (failure != null) {
                    sending.fail(failure);
                  } else if (closed) {
                    sending.fail(closing());
                  } else {
                    activeSnapshots.add(sending);
                    sending.start(client, found, options.snapshotTimeout(), envelope);
                  }
                }));
  }

  /** Closes all streams. Messages sent afterwards are dropped. */
  public void close() {
    loop.execute(
        () -> {
          closed = true;
          streams.values().forEach(StoreStream::close);
          streams.clear();
          // Abort snapshot transfers, because they pin old data and keep the storage engine open.
          new ArrayList<>(activeSnapshots).forEach(sending -> sending.fail(closing()));
        });
  }

  private static RpcException closing() {
    return new RpcException(RpcStatus.CANCELLED, "The Raft transport is closed");
  }
}
