package io.arrowraft.backup.task;

import io.arrowraft.backup.directory.BackupChain;
import io.arrowraft.backup.directory.BackupDirectory;
import io.arrowraft.backup.format.KeyDigest;
import io.arrowraft.backup.format.PartId;
import io.arrowraft.backup.job.BackupException;
import io.arrowraft.backup.job.BackupListener;
import io.arrowraft.backup.job.BackupTransfer;
import io.arrowraft.backup.job.TransferRate;
import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.region.KeySpace;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/**
 * Runs the tasks of one backup or restore, either on the calling thread or in the stores. Not
 * thread-safe.
 */
public final class TaskRunner {
  /** Receives results on the calling thread, in the order of their tasks. */
  public interface Results<R> {
    void accept(BackupTask<R> task, R result) throws IOException;
  }

  private final AsyncClient client;
  private final BackupTask.Context local;
  private final Optional<StoreDispatch> stores;
  private final Runnable keepAlive;

  /**
   * Creates a runner.
   *
   * @param keepAlive called frequently while tasks run
   */
  public TaskRunner(
      AsyncClient client,
      BackupDirectory directory,
      BackupTransfer transfer,
      BackupListener listener,
      Runnable keepAlive) {
    this.client = client;
    this.keepAlive = keepAlive;
    this.local =
        new BackupTask.Context(
            client,
            directory,
            client.imports(),
            new TransferRate(client.calls().environment().time())
                .throttle(client, transfer.bytesPerSecond(), keepAlive));
    this.stores =
        transfer.shared()
            ? Optional.of(new StoreDispatch(local, transfer, listener, keepAlive))
            : Optional.empty();
  }

  public BackupTask.Context local() {
    return local;
  }

  public boolean usesStores() {
    return stores.isPresent();
  }

  /** Runs the tasks and their continuations. */
  public <R> void run(List<? extends BackupTask<R>> tasks, Results<R> results) throws IOException {
    if (stores.isPresent()) {
      stores.get().run(tasks, results);
      return;
    }
    for (BackupTask<R> first : tasks) {
      Optional<BackupTask<R>> task = Optional.of(first);
      while (task.isPresent()) {
        keepAlive.run();
        R result = task.get().run(local);
        results.accept(task.get(), result);
        task = task.get().rest(result);
      }
    }
  }

  /** Splits ranges at the current region boundaries. */
  public List<BackupTask.Keys> byRegion(KeySpace space, List<KeyRange> ranges) {
    List<BackupTask.Keys> pieces = new ArrayList<>();
    for (KeyRange range : ranges) {
      pieces.addAll(
          split(
              range,
              client.await(
                  client
                      .calls()
                      .operation(
                          backoff ->
                              client
                                  .calls()
                                  .regionStarts(space, range.start(), range.end(), backoff)))));
    }
    return pieces;
  }

  /** Splits a range at those keys that are inside it. */
  public static List<BackupTask.Keys> split(KeyRange range, List<Bytes> keys) {
    List<BackupTask.Keys> pieces = new ArrayList<>();
    Bytes start = range.start();
    for (Bytes key : new TreeSet<>(keys).tailSet(start, false)) {
      if (range.contains(key)) {
        pieces.add(BackupTask.Keys.of(start, key));
        start = key;
      }
    }
    pieces.add(BackupTask.Keys.of(start, range.end()));
    return pieces;
  }

  /**
   * Computes the digests of transactional parts.
   *
   * @param progress receives the number of keys of each task
   */
  public Map<PartId, KeyDigest> digests(
      List<PartId> parts, long lastTableId, Timestamp at, LongConsumer progress)
      throws IOException {
    List<BackupTask.Digest> tasks = new ArrayList<>();
    for (PartId part : parts) {
      byRegion(part.space(), part.ranges(lastTableId))
          .forEach(keys -> tasks.add(new BackupTask.Digest(part, keys, at.value())));
    }
    Map<PartId, KeyDigest> digests = new HashMap<>();
    run(
        tasks,
        (task, digest) -> {
          digests.merge(((BackupTask.Digest) task).part(), digest, KeyDigest::plus);
          progress.accept(digest.count());
        });
    return digests;
  }

  /** Verifies all files of the layers and returns the problems found. */
  public List<String> check(List<BackupChain.Layer> layers, BackupListener listener)
      throws IOException {
    if (!usesStores()) {
      return BackupChain.check(layers, listener, local.throttle());
    }
    List<BackupTask.Check> tasks = new ArrayList<>();
    for (BackupChain.Layer layer : layers) {
      layer
          .part()
          .files()
          .forEach(file -> tasks.add(new BackupTask.Check(layer.manifest().number(), file)));
    }
    listener.begin("checking files", tasks.size());
    List<String> problems = new ArrayList<>();
    long[] checked = {0};
    run(
        tasks,
        (task, problem) -> {
          if (!problem.isEmpty()) {
            if (task.run(local).isEmpty()) {
              throw new BackupException(
                  "A store reports that "
                      + problem
                      + ", but this process can read the file. "
                      + StoreDispatch.SHARING_REMEDY);
            }
            problems.add(problem);
          }
          listener.reached(++checked[0]);
        });
    return problems;
  }
}
