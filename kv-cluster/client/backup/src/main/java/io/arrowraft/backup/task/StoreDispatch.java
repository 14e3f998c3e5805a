package io.arrowraft.backup.task;

import io.arrowraft.backup.directory.Manifest;
import io.arrowraft.backup.job.BackupException;
import io.arrowraft.backup.job.BackupListener;
import io.arrowraft.backup.job.BackupTransfer;
import io.arrowraft.backup.job.TransferRate;
import io.arrowraft.backup.storage.BackupStorage;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.pd.client.StoreInfo;
import io.arrowraft.proto.backup.RunTaskRequest;
import io.arrowraft.proto.backup.RunTaskResponse;
import io.arrowraft.proto.metapb.StoreState;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.Timer;
import io.arrowraft.runtime.rpc.ClusterIdentity;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Sends tasks to the stores, and retries them on other stores. Tasks run in parallel within a
 * sliding window, but their results are delivered in order, so that a checkpoint is a single
 * position. All state belongs to the calling thread, which is blocked.
 */
final class StoreDispatch {
  static final String SHARING_REMEDY =
      "Check that every store can access the location, or use --no-shared.";

  private static final int WINDOW_PER_STORE = 4 * BackupTaskService.THREADS;
  private static final int ATTEMPTS = 10;
  private static final Duration AVOID_FAILED_STORE = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Duration TIMEOUT = Duration.ofMinutes(20);

  /** The data that a store may have to process before it completes a queued task. */
  private static final long BACKLOG_BYTES = 8L << 30;

  private final BackupTask.Context local;
  private final AsyncClient client;
  private final RegionCalls calls;
  private final RpcClient rpc;
  private final TimeSource time;
  private final BackupTransfer transfer;
  private final BackupListener listener;
  private final Runnable keepAlive;
  private final Set<Long> unsupported = new TreeSet<>();
  private final Map<Long, Deadline> avoided = new TreeMap<>();

  /** A task in the window. Its result is null until it has completed. */
  private static final class Slot<R> {
    final BackupTask<R> task;
    CompletableFuture<RunTaskResponse> call;
    long store;
    int failures;
    R result;

    Slot(BackupTask<R> task) {
      this.task = task;
    }
  }

  StoreDispatch(
      BackupTask.Context local,
      BackupTransfer transfer,
      BackupListener listener,
      Runnable keepAlive) {
    this.local = local;
    this.client = local.client();
    this.calls = client.calls();
    this.rpc =
        ClusterIdentity.of(client.await(client.placement().clusterId())).attachTo(calls.rpc());
    this.time = calls.environment().time();
    this.transfer = transfer;
    this.listener = listener;
    this.keepAlive = keepAlive;
  }

  <R> void run(List<? extends BackupTask<R>> tasks, TaskRunner.Results<R> results)
      throws IOException {
    List<Long> stores =
        client.await(client.placement().stores()).stream()
            .filter(store -> store.meta().getState() == StoreState.Up)
            .map(StoreInfo::id)
            .toList();
    Iterator<? extends BackupTask<R>> waiting = tasks.iterator();
    List<Slot<R>> window = new ArrayList<>();
    try {
      while (waiting.hasNext() || !window.isEmpty()) {
        keepAlive.run();
        while (waiting.hasNext() && window.size() <= WINDOW_PER_STORE * stores.size()) {
          window.add(new Slot<>(waiting.next()));
        }
        for (int i = 0; i < window.size(); i++) {
          advance(window, i, stores);
        }
        if (window.get(0).result == null) {
          awaitAny(window);
        }
        while (!window.isEmpty() && window.get(0).result != null) {
          Slot<R> done = window.remove(0);
          results.accept(done.task, done.result);
        }
      }
    } finally {
      window.stream().filter(slot -> slot.call != null).forEach(slot -> slot.call.cancel(false));
    }
  }

  /** Takes the response of a task, or sends it if it is new or has failed. */
  private <R> void advance(List<Slot<R>> window, int index, List<Long> stores) throws IOException {
    Slot<R> slot = window.get(index);
    if (slot.result != null) {
      return;
    }
    if (slot.call != null && slot.call.isDone()) {
      receive(slot);
    }
    if (slot.result == null && slot.call == null) {
      Optional<Long> store = choose(slot.task, stores, window);
      if (store.isPresent()) {
        send(slot, store.get());
      } else if (index == 0) {
        slot.result = slot.task.run(local);
      }
    }
    if (slot.result != null) {
      slot.task.rest(slot.result).ifPresent(rest -> window.add(index + 1, new Slot<>(rest)));
    }
  }

  /**
   * Returns the leader of the task's region, or else the least busy store. Returns empty if no
   * store supports tasks.
   */
  private <R> Optional<Long> choose(BackupTask<R> task, List<Long> stores, List<Slot<R>> window) {
    List<Long> capable = stores.stream().filter(id -> !unsupported.contains(id)).toList();
    if (!capable.isEmpty() && avoided.keySet().containsAll(capable)) {
      TransferRate.pause(client, POLL_INTERVAL);
      avoided.clear();
    }
    avoided.values().removeIf(until -> until.isExpired(time));
    List<Long> usable = capable.stream().filter(id -> !avoided.containsKey(id)).toList();
    Map<Long, Integer> running = new TreeMap<>();
    window.stream()
        .filter(slot -> slot.call != null)
        .forEach(slot -> running.merge(slot.store, 1, Integer::sum));
    return task.regionKey()
        .map(this::leader)
        .filter(usable::contains)
        .or(() -> usable.stream().min(Comparator.comparing(id -> running.getOrDefault(id, 0))));
  }

  private long leader(Bytes key) {
    return client
        .await(calls.operation(backoff -> calls.locate(key, backoff)))
        .leader()
        .getStoreId();
  }

  private void send(Slot<?> slot, long store) throws IOException {
    BackupStorage storage = local.directory().storage();
    // Temporary credentials expire, so they are resolved for each task.
    RunTaskRequest request =
        RunTaskRequest.newBuilder()
            .setTask(TaskProtocol.json(slot.task))
            .setLocation(
                TaskProtocol.encode(
                    transfer.sendCredentials()
                        ? storage.addressWithCredentials()
                        : storage.address()))
            .setBytesPerSecond(transfer.bytesPerSecond())
            .build();
    long rate = transfer.bytesPerSecond();
    Duration timeout = TIMEOUT.plusSeconds(rate == 0 ? 0 : BACKLOG_BYTES / rate);
    slot.store = store;
    slot.call =
        client
            .await(calls.operation(backoff -> calls.storeAddress(store, backoff)))
            .map(address -> rpc.call(address, TaskProtocol.RUN_TASK, request, timeout))
            .orElseGet(
                () ->
                    CompletableFuture.failedFuture(RpcException.unreached("it was removed", null)));
  }

  private <R> void receive(Slot<R> slot) throws IOException {
    CompletableFuture<RunTaskResponse> call = slot.call;
    slot.call = null;
    try {
      byte[] json = call.getNow(null).getResult().toByteArray();
      slot.result = Manifest.JSON.readValue(json, slot.task.resultType());
    } catch (CompletionException failed) {
      if (!(failed.getCause() instanceof RpcException error)) {
        throw failed;
      }
      onError(slot, error);
    }
  }

  /** Returns if the task should be retried. */
  private void onError(Slot<?> slot, RpcException error) {
    long store = slot.store;
    if (error.status() == RpcStatus.UNIMPLEMENTED) {
      if (unsupported.add(store)) {
        listener.note(
            "Store "
                + store
                + " does not support backup tasks; other stores or this process run them");
      }
      return;
    }
    if (error.status() == RpcStatus.PERMISSION_DENIED) {
      throw new BackupException(
          "Only an administrator can let the stores access a backup location. Use an"
              + " administrator's certificate, or --no-shared.",
          error);
    }
    String problem = String.valueOf(error.getMessage()).replaceFirst("\\.$", "");
    if (error.status() == RpcStatus.FAILED_PRECONDITION) {
      throw new BackupException(
          "A task failed on store " + store + ": " + problem + ". " + SHARING_REMEDY, error);
    }
    if (++slot.failures == ATTEMPTS) {
      throw new BackupException(
          "A task failed %d times, last on store %d: %s. Fix the cause, then run the command again to resume."
              .formatted(ATTEMPTS, store, problem),
          error);
    }
    calls.loop().execute(() -> calls.invalidateStore(store));
    if (avoided.put(store, Deadline.after(AVOID_FAILED_STORE, time)) == null) {
      listener.note("Retrying the tasks of store " + store + ": " + problem);
    }
  }

  /** Waits until a call completes, but at most for the poll interval. */
  private <R> void awaitAny(List<Slot<R>> window) {
    CompletableFuture<Void> wake = new CompletableFuture<>();
    Timer timer = client.transactions().later(POLL_INTERVAL, () -> wake.complete(null));
    window.stream()
        .filter(slot -> slot.call != null)
        .forEach(slot -> slot.call.whenComplete((response, failure) -> wake.complete(null)));
    client.await(wake);
    timer.cancel();
  }
}
