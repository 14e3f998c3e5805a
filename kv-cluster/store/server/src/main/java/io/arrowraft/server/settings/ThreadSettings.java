package io.arrowraft.server.settings;

import io.arrowraft.config.Setting;

/** Thread pools of a store and their queues. The default sizes derive from {@link #CPU_COUNT}. */
public final class ThreadSettings {
  private static final int THREADS_MAX = 1024;

  public static final Setting<Integer> CPU_COUNT =
      Setting.integer(
              "cpu-count",
              "the number of processors of the machine or container",
              values -> values.machine().processors())
          .unit("processors")
          .range(1, THREADS_MAX)
          .description("Number of processors from which the default thread counts are derived.");

  public static final Setting<Integer> GRPC_THREADS =
      threads("server.grpc-concurrency", 4, 1, THREADS_MAX)
          .description("Number of threads that read from and write to network connections.");

  public static final Setting<Integer> READ_THREADS =
      threads("readpool.storage.normal-concurrency", 2, 4, THREADS_MAX)
          .description("Number of threads that serve key-value gets and scans.");

  public static final Setting<Integer> READ_QUEUE =
      Setting.integer("readpool.storage.max-tasks", 10_000)
          .unit("requests")
          .range(1, 1_000_000)
          .description(
              "Maximum number of reads queued for a thread. Further reads receive ServerIsBusy.");

  public static final Setting<Integer> COPROCESSOR_THREADS =
      threads("readpool.coprocessor.normal-concurrency", 1, 2, THREADS_MAX)
          .description("Number of threads that execute coprocessor plans.");

  public static final Setting<Integer> COPROCESSOR_QUEUE =
      Setting.integer("readpool.coprocessor.max-tasks", 1_024)
          .unit("plans")
          .range(1, 1_000_000)
          .description(
              "Maximum number of running and queued coprocessor plans. Further plans receive"
                  + " ServerIsBusy.");

  public static final Setting<Integer> BACKGROUND_NICE =
      Setting.integer("background.nice", 5)
          .unit("nice levels")
          .range(0, 19)
          .description(
              "Nice value, on Linux, of the threads that run coprocessor plans, chunk builds, imports and backups. 0 gives them the priority of transactions.");

  public static final Setting<Double> BACKGROUND_CORES =
      Setting.number("background.cpu-limit", 0.0)
          .unit("cores")
          .range(0, THREADS_MAX)
          .description(
              "Average CPU time that coprocessor plans, chunk builds, imports and backups may use together. 0 means no limit.");

  public static final Setting<Integer> SCHEDULER_THREADS =
      threads("storage.scheduler-pool-size", 4, 1, 16)
          .description(
              "Number of event loops that latch and evaluate the write commands of the store's regions.");

  public static final Setting<Integer> WRITE_THREADS =
      threads("storage.scheduler-worker-pool-size", 4, 2, 8)
          .description(
              "Number of threads that check write commands for conflicts before they are proposed"
                  + " to Raft.");

  public static final Setting<Integer> RAFT_THREADS =
      threads("raftstore.store-pool-size", 4, 1, 4)
          .description("Number of event loops that run the Raft groups of the store's regions.");

  public static final Setting<Integer> APPLY_THREADS =
      threads("raftstore.apply-pool-size", 4, 1, 4)
          .description("Number of event loops that apply committed Raft entries to RocksDB.");

  public static final Setting<Integer> WORKER_THREADS =
      threads("raftstore.worker-pool-size", 8, 2, 4)
          .description(
              "Number of threads for background work on regions, such as snapshots and split"
                  + " checks.");

  public static final Setting<Integer> BACKGROUND_JOBS =
      threads("rocksdb.max-background-jobs", 2, 2, 8)
          .description(
              "Maximum number of concurrent flushes and compactions in the RocksDB instance for"
                  + " data.");

  public static final Setting<Integer> RAFT_BACKGROUND_JOBS =
      threads("raftdb.max-background-jobs", 4, 2, 4)
          .description(
              "Maximum number of concurrent flushes and compactions in the RocksDB instance for the"
                  + " Raft log.");

  public static final Setting<Integer> IMPORT_THREADS =
      threads("import.num-threads", 4, 2, 8)
          .description("Number of threads that sort and write the files of bulk imports.");

  private ThreadSettings() {}

  private static Setting.Builder<Integer> threads(String key, int divisor, int min, int max) {
    String share = divisor == 1 ? "cpu-count" : "cpu-count / " + divisor;
    String limits = max == THREADS_MAX ? "at least " + min : "between " + min + " and " + max;
    return Setting.integer(
            key,
            share + ", " + limits,
            values -> Math.max(min, Math.min(max, values.get(CPU_COUNT) / divisor)))
        .unit("threads")
        .range(1, THREADS_MAX);
  }
}
