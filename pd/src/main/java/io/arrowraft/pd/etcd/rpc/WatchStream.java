package io.arrowraft.pd.etcd.rpc;

import com.google.protobuf.ByteString;
import io.arrowraft.pd.etcd.EtcdError;
import io.arrowraft.proto.etcdserverpb.WatchCreateRequest;
import io.arrowraft.proto.etcdserverpb.WatchRequest;
import io.arrowraft.proto.etcdserverpb.WatchResponse;
import io.arrowraft.proto.mvccpb.Event;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * The watchers on one client stream. Events are not buffered for slow clients: each watcher
 * continues reading the store's history when the stream becomes writable, and is cancelled if that
 * history has been compacted in the meantime.
 */
final class WatchStream implements RpcReceiver<WatchRequest> {
  /** Interval between progress notifications, the same as etcd's. */
  private static final long PROGRESS_NANOS = Duration.ofMinutes(10).toNanos();

  /** Watch id that refers to all watchers of a stream. */
  private static final long ALL = -1;

  private static final ByteString FIRST_KEY = ByteString.copyFrom(new byte[1]);

  private final RpcStream<WatchResponse> responses;
  private final Watches watches;
  private final TreeMap<Long, Watcher> watchers = new TreeMap<>();
  private long nextId;
  private boolean progressRequested;
  private boolean batchScheduled;
  private boolean ended;

  WatchStream(RpcStream<WatchResponse> responses, Watches watches) {
    this.responses = responses;
    this.watches = watches;
    responses.request(1);
  }

  @Override
  public void onMessage(WatchRequest request) {
    watches.loop().execute(() -> handle(request));
  }

  @Override
  public void onReady() {
    watches.loop().execute(this::sendEvents);
  }

  @Override
  public void onComplete() {
    watches
        .loop()
        .execute(
            () -> {
              end();
              responses.complete();
            });
  }

  @Override
  public void onError(RpcException failure) {
    watches.loop().execute(this::end);
  }

  int size() {
    return watchers.size();
  }

  private void end() {
    ended = true;
    watches.remove(this);
    watchers.clear();
  }

  /** Closes the stream with an error. */
  void fail(RpcException reason) {
    end();
    responses.fail(reason);
  }

  private void handle(WatchRequest request) {
    if (ended) {
      return;
    }
    switch (request.getRequestUnionCase()) {
      case CREATE_REQUEST -> create(request.getCreateRequest());
      case CANCEL_REQUEST -> {
        long id = request.getCancelRequest().getWatchId();
        if (watchers.remove(id) != null) {
          send(newResponse(id).setCanceled(true));
        }
      }
      case PROGRESS_REQUEST -> progressRequested = true;
      case REQUESTUNION_NOT_SET -> {
        // Ignore an empty request, as etcd does.
      }
    }
    responses.request(1);
    sendEvents();
  }

  private void create(WatchCreateRequest request) {
    while (watchers.containsKey(nextId)) {
      nextId++;
    }
    long id = request.getWatchId() == 0 ? nextId++ : request.getWatchId();
    String error =
        watchers.containsKey(id)
            ? "mvcc: duplicate watch ID provided on the WatchStream"
            : watches.quotaError().orElse("");
    if (!error.isEmpty()) {
      send(newResponse(ALL).setCreated(true).setCanceled(true).setCancelReason(error));
      return;
    }
    WatchCreateRequest normalised =
        request.getKey().isEmpty() ? request.toBuilder().setKey(FIRST_KEY).build() : request;
    watchers.put(id, new Watcher(id, normalised, watches.state(), watches.nanos()));
    send(newResponse(id).setCreated(true));
  }

  /** Sends pending events to the watchers while the stream is writable. */
  void sendEvents() {
    boolean upToDate = true;
    for (Watcher watcher : new ArrayList<>(watchers.values())) {
      if (watcher.isCompacted()) {
        watchers.remove(watcher.id);
        send(
            newResponse(watcher.id)
                .setCanceled(true)
                .setCompactRevision(watches.state().compacted())
                .setCancelReason(EtcdError.COMPACTED.message()));
      } else if (!watcher.isUpToDate()) {
        if (!responses.isReady()) {
          // Resumed by onReady when the stream becomes writable.
          return;
        }
        sendEvents(watcher);
        upToDate &= watcher.isUpToDate();
      }
    }
    if (!upToDate) {
      scheduleNextBatch();
    } else if (progressRequested) {
      progressRequested = false;
      send(newResponse(ALL));
    }
  }

  private void sendEvents(Watcher watcher) {
    List<Event> events = watcher.advance();
    if (!events.isEmpty()) {
      watcher.lastSentNanos = watches.nanos();
      send(newResponse(watcher.id).addAllEvents(events));
    }
  }

  /** Schedules the next batch as a new task, so that other tasks on the loop can run first. */
  private void scheduleNextBatch() {
    if (!batchScheduled) {
      batchScheduled = true;
      watches
          .loop()
          .execute(
              () -> {
                batchScheduled = false;
                sendEvents();
              });
    }
  }

  /**
   * Sends a progress notification to each idle, up-to-date watcher that requested progress
   * notifications.
   */
  void reportProgress() {
    for (Watcher watcher : watchers.values()) {
      if (watcher.wantsProgress
          && watcher.isUpToDate()
          && watches.nanos() - watcher.lastSentNanos > PROGRESS_NANOS) {
        watcher.lastSentNanos = watches.nanos();
        send(newResponse(watcher.id));
      }
    }
  }

  private WatchResponse.Builder newResponse(long id) {
    return WatchResponse.newBuilder().setHeader(watches.header()).setWatchId(id);
  }

  private void send(WatchResponse.Builder response) {
    if (!ended) {
      responses.send(response.build());
    }
  }
}
