package io.arrowraft.kv;

import io.arrowraft.client.error.ArrowraftException;
import io.arrowraft.client.error.ErrorCode;
import io.arrowraft.client.error.InvalidRequestException;
import io.arrowraft.client.error.OutcomeUnknownException;
import io.arrowraft.client.error.RoutingException;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.keys.Bytes;
import io.arrowraft.keys.KeyRange;
import io.arrowraft.keys.Timestamp;
import io.arrowraft.kv.batch.BatchedRpcClient;
import io.arrowraft.kv.bulk.Imports;
import io.arrowraft.kv.coprocessor.CoprocessorCalls;
import io.arrowraft.kv.job.ReportedJob;
import io.arrowraft.kv.raw.AsyncRawClient;
import io.arrowraft.kv.region.KeySpace;
import io.arrowraft.kv.region.RegionCalls;
import io.arrowraft.kv.region.RegionSplits;
import io.arrowraft.kv.txn.CommitFence;
import io.arrowraft.kv.txn.DistributedTransaction;
import io.arrowraft.kv.txn.OptimisticTransaction;
import io.arrowraft.kv.txn.PessimisticTransaction;
import io.arrowraft.kv.txn.ServiceSafePoint;
import io.arrowraft.kv.txn.SnapshotReader;
import io.arrowraft.kv.txn.TransactionMode;
import io.arrowraft.kv.txn.Transactions;
import io.arrowraft.kv.txn.WritableTransaction;
import io.arrowraft.pd.client.PdClient;
import io.arrowraft.pd.client.PdClientConfig;
import io.arrowraft.pd.client.RpcPdClient;
import io.arrowraft.rpc.route.RoutedRpcClient;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Durations;
import io.arrowraft.runtime.Environment;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.WorkerPool;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.threads.Blocking;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A key-value client for one cluster. Operations are asynchronous; use {@link #await} to block for
 * a result.
 */
public class KvClient implements AutoCloseable {
  private static final int ENCODER_THREADS = 2;
  private static final int ENCODER_QUEUE_MAX = 1024;

  private final ClientOptions options;
  private final PdClient pd;
  private final BatchedRpcClient batched;
  private final RegionCalls calls;
  private final AsyncRawClient raw;
  private final Transactions transactions;
  private final Imports imports;
  private final WorkerPool encoders;
  private final CoprocessorCalls coprocessor;
  private final Runnable afterClose;
  private final AtomicBoolean resourcesReleased = new AtomicBoolean();
  private CompletableFuture<Void> closing;

  /** One future for each thread that is blocked in {@link #await}. */
  private final Set<CompletableFuture<?>> waiting = ConcurrentHashMap.newKeySet();

  /** The error that has stopped one of the client's threads, or null. */
  private volatile Throwable fatal;

  /**
   * Creates a client on the given environment and transport.
   *
   * @param guards restores a commit fence from the result of {@link CommitFence#guard}
   * @param afterClose releases the environment and the transport after this client has closed; runs
   *     on the thread that called {@link #close()}
   */
  public KvClient(
      Environment environment,
      RpcClient rpc,
      ClientOptions options,
      BiFunction<Transactions, Bytes, CommitFence> guards,
      Runnable afterClose) {
    EventLoop loop = environment.loops().newIoLoop("client");
    this.options = options;
    this.pd =
        new RpcPdClient(PdClientConfig.defaults(options.pdAddresses()), rpc, environment, loop);
    // Streamed reads resume after an interruption. The region layer knows which calls it resends.
    RoutedRpcClient stores =
        new RoutedRpcClient(
            rpc,
            pd.storeAddresses(environment.time()),
            method -> method.kind() == RpcMethod.Kind.SERVER_STREAM,
            loop,
            environment.random().generator("store-routes"));
    this.batched = new BatchedRpcClient(stores, loop, environment.time(), environment.meters());
    this.calls =
        new RegionCalls(
            environment, loop, options.batchedCommands() ? batched : stores, stores, pd, options);
    this.transactions = new Transactions(calls, guards);
    this.encoders =
        environment.loops().newPool("client-encode", ENCODER_THREADS, ENCODER_QUEUE_MAX);
    this.imports = new Imports(calls, transactions, pd, encoders);
    this.raw = new AsyncRawClient(calls);

    this.coprocessor = new CoprocessorCalls(calls, transactions.resolver());
    this.afterClose = afterClose;
  }

  /** Returns the threads for the CPU-intensive encoding of rows and keys. */
  protected WorkerPool encoders() {
    return encoders;
  }

  /** Returns the API for raw (non-transactional) keys. */
  public AsyncRawClient raw() {
    return raw;
  }

  /**
   * Returns the bulk import API, which bypasses transactions and requires exclusive use of the key
   * range.
   */
  public Imports imports() {
    return imports;
  }

  /** Returns the API for coprocessor requests, which execute on the stores that hold the data. */
  public CoprocessorCalls coprocessor() {
    return coprocessor;
  }

  /**
   * Returns the full transaction API. This class has convenience methods for only part of that API.
   */
  public Transactions transactions() {
    return transactions;
  }

  /**
   * Returns the placement driver client, which provides stores, regions, timestamps and safe
   * points.
   */
  public PdClient placement() {
    return pd;
  }

  /** Returns the routing layer, which also provides the client's transport, clock and threads. */
  public RegionCalls calls() {
    return calls;
  }

  public ClientOptions options() {
    return options;
  }

  /** Starts reporting the progress of a job to the dashboard. See {@link ReportedJob}. */
  public ReportedJob reportJob(String kind, String subject, String unit) {
    return new ReportedJob(pd, calls.loop(), calls.environment().time(), kind, subject, unit);
  }

  /** Begins an optimistic transaction. */
  public CompletableFuture<OptimisticTransaction> begin() {
    return transactions.begin();
  }

  /** Begins a pessimistic transaction, which locks keys before it modifies them. */
  public CompletableFuture<PessimisticTransaction> beginPessimistic() {
    return transactions.beginPessimistic();
  }

  /**
   * Begins a transaction whose writes come from multiple processes. See {@link
   * Transactions#beginDistributed}.
   */
  public CompletableFuture<DistributedTransaction> beginDistributed(
      Timestamp start, int writeSets, List<KeyRange> ranges) {
    return transactions.beginDistributed(start, writeSets, ranges);
  }

  /**
   * Joins a distributed transaction that another process began. See {@link
   * Transactions#joinDistributed}.
   */
  public CompletableFuture<DistributedTransaction> joinDistributed(byte[] state) {
    return transactions.joinDistributed(state);
  }

  /** Returns a new timestamp that is greater than the timestamp of every acknowledged commit. */
  public CompletableFuture<Timestamp> timestamp() {
    return transactions.timestamp();
  }

  /** Returns a snapshot of the current data. */
  public CompletableFuture<SnapshotReader> snapshot() {
    return transactions.timestamp().thenApply(transactions::snapshotAt);
  }

  /** Returns a snapshot of the data as of {@code timestamp}. */
  public SnapshotReader snapshotAt(Timestamp timestamp) {
    return transactions.snapshotAt(timestamp);
  }

  /**
   * Returns a handle to a service safe point, which protects the versions visible at {@code
   * timestamp} from garbage collection once it is registered. Use this for reads that take longer
   * than the cluster's {@code gc-life-time}.
   *
   * @param service name of the service safe point, unique across all clients
   */
  public ServiceSafePoint serviceSafePoint(String service, Timestamp timestamp) {
    return new ServiceSafePoint(pd, calls.loop(), service, timestamp);
  }

  /**
   * Runs an asynchronous function in an optimistic transaction, with retries. See {@link
   * Transactions#retrying}.
   */
  public <T> CompletableFuture<T> retrying(
      Function<OptimisticTransaction, CompletableFuture<T>> body) {
    return transactions.retrying(body);
  }

  /** Same as {@link #retrying(Function)}, with the given kind of transaction. */
  public <X extends WritableTransaction, T> CompletableFuture<T> retrying(
      TransactionMode<X> mode, Function<? super X, CompletableFuture<T>> body) {
    return transactions.retrying(mode, body);
  }

  /** Same as {@link #transact(TransactionMode, Function)}, with optimistic transactions. */
  public <T> T transact(Function<OptimisticTransaction, T> body) {
    return transact(TransactionMode.OPTIMISTIC, body);
  }

  /**
   * Same as {@link #retrying(TransactionMode, Function)}, but runs {@code body} on the calling
   * thread and blocks until the transaction has committed. The body may call {@link #await}.
   */
  public <X extends WritableTransaction, T> T transact(
      TransactionMode<X> mode, Function<? super X, T> body) {
    return transactions.retrying(mode, body, this::await);
  }

  /**
   * Splits regions so that each of {@code keys} is the start key of a region.
   *
   * @param space the key space that the keys belong to
   * @return a future that completes when the stores have performed the splits
   */
  public CompletableFuture<Void> split(KeySpace space, List<Bytes> keys) {
    return new RegionSplits(calls).split(space, keys);
  }

  /**
   * Blocks until a result is available. Must not be called on the client's threads, which includes
   * callbacks attached to its futures.
   *
   * @throws OutcomeUnknownException if the stage takes longer than any operation is allowed to. It
   *     is not cancelled, so its writes may still take effect
   * @throws java.util.concurrent.CancellationException if the thread is interrupted
   */
  public <T> T await(CompletionStage<T> stage) {
    return awaitOperation(stage, KvClient::stillRunning);
  }

  /**
   * Same as {@link #await(CompletionStage)}, for a stage that makes no change visible to other
   * clients. A timeout is therefore a {@link RoutingException}.
   */
  public <T> T awaitRead(CompletionStage<T> stage) {
    return awaitOperation(
        stage,
        timeout ->
            new RoutingException(
                ErrorCode.REGION_UNAVAILABLE,
                "Timed out after " + Durations.format(timeout) + " waiting for the result."));
  }

  /**
   * Same as {@link #await(CompletionStage)}, with an explicit timeout for long operations such as
   * bulk loads.
   */
  public <T> T await(CompletionStage<T> stage, Duration timeout) {
    return await(stage, timeout, KvClient::stillRunning);
  }

  /** Fails if the current thread is the client's event loop, which a wait would deadlock. */
  public void requireApplicationThread() {
    if (calls.loop().inLoop()) {
      throw new InvalidRequestException(
          ErrorCode.INVALID_ARGUMENT,
          "Cannot block on the client's event loop. Call await from an application thread, not from"
              + " a callback of one of the client's futures.");
    }
  }

  private static ArrowraftException stillRunning(Duration timeout) {
    return new OutcomeUnknownException(
        ErrorCode.OUTCOME_UNKNOWN,
        "Timed out after "
            + Durations.format(timeout)
            + " waiting for the result. The operation was not cancelled and may still complete.");
  }

  private <T> T awaitOperation(
      CompletionStage<T> stage, Function<Duration, ArrowraftException> onTimeout) {
    Duration timeout = options.timeouts().operation().multipliedBy(3);
    // Operations waiting for an overloaded cluster may exceed this timeout; they enforce their own
    // deadline.
    CompletableFuture<T> result = stage.toCompletableFuture();
    while (true) {
      try {
        return await(result, timeout, onTimeout);
      } catch (RoutingException | OutcomeUnknownException failure) {
        if (result.isCompletedExceptionally() || fatal != null || !calls.hasExtendedDeadline()) {
          throw failure;
        }
      }
    }
  }

  private <T> T await(
      CompletionStage<T> stage,
      Duration timeout,
      Function<Duration, ArrowraftException> onTimeout) {
    requireApplicationThread();
    CompletableFuture<T> result = new CompletableFuture<>();
    stage.whenComplete((value, failure) -> Async.complete(result, value, failure));
    waiting.add(result);
    try {
      if (fatal != null) {
        result.completeExceptionally(stopped());
      }
      return Blocking.await(result, timeout, () -> onTimeout.apply(timeout));
    } finally {
      waiting.remove(result);
    }
  }

  /**
   * Fails all running operations and blocked threads, and rejects new operations. Called when an
   * error such as {@link OutOfMemoryError} escapes from a task, since the futures that depend on
   * the task would never complete.
   */
  void fail(Throwable error) {
    fatal = error;
    calls.close();
    waiting.forEach(result -> result.completeExceptionally(stopped()));
    calls.loop().run(() -> calls.abandon(this::stopped));
  }

  private OutcomeUnknownException stopped() {
    return new OutcomeUnknownException(
        ErrorCode.OUTCOME_UNKNOWN,
        "The client has stopped after a fatal error: "
            + fatal
            + ". Pending writes may have taken effect. Create a new client.",
        fatal);
  }

  /**
   * Closes the client. New operations are rejected. Running operations and background commits may
   * finish within the configured close timeout; any operation still running then fails with an
   * unknown outcome. Finally, the client's streams and its placement driver client are closed.
   * Idempotent.
   */
  public synchronized CompletableFuture<Void> closeAsync() {
    if (closing == null) {
      calls.close();
      closing = new CompletableFuture<>();
      Async.within(
              calls.idle().thenCompose(idle -> transactions.close()),
              options.timeouts().close(),
              calls.loop(),
              () -> new IllegalStateException("Timed out waiting for background commits"))
          .whenComplete(
              // A timeout is not an error: other transactions resolve any remaining locks when they
              // encounter them.
              (idle, late) -> calls.loop().run(this::finishClose));
    }
    return closing;
  }

  private void finishClose() {
    calls.abandon();
    batched.close();
    pd.close();
    closing.complete(null);
  }

  @Override
  public void close() {
    try {
      if (fatal == null) {
        await(closeAsync(), options.timeouts().close().plusSeconds(1));
      }
    } finally {
      if (resourcesReleased.compareAndSet(false, true)) {
        afterClose.run();
      }
    }
  }
}
