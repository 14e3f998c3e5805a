package io.arrowraft.server.ingest;

import io.arrowraft.proto.importsst.SSTMeta;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import io.arrowraft.server.flow.MemoryReservation;
import io.arrowraft.server.flow.StoreMemoryPool;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;

/**
 * Receives one import stream. Messages are processed sequentially, and only a few are requested in
 * advance.
 *
 * @param <Q> request message type
 * @param <R> response type
 */
final class UploadStream<Q, R> implements RpcReceiver<Q> {
  private static final int AHEAD = 2;

  /** Adapter for the message types of an import stream. */
  interface Form<Q, R> {
    /** Returns the stream's metadata if the message contains it. */
    Optional<SSTMeta> meta(Q message);

    /** Returns whether the message needs the stream's TTL start time before it can be written. */
    default boolean needsTime(Q message) {
      return false;
    }

    void put(Upload upload, Q message);

    R response(List<SSTMeta> metas);

    long bytes(Q message);
  }

  /**
   * Store components shared by all streams.
   *
   * @param begin creates the upload for a stream, or throws to reject it
   * @param time fetches the TTL start time for pairs that have a TTL but no timestamp
   * @param translate converts a failure to the error returned to the client
   * @param memory pool in which messages are reserved from decoding until they are written to files
   */
  record Dependencies(
      Executor workers,
      Function<SSTMeta, Upload> begin,
      Function<SSTMeta, CompletionStage<Long>> time,
      Function<Throwable, RpcException> translate,
      StoreMemoryPool memory) {}

  private final Form<Q, R> form;
  private final RpcStream<R> responses;
  private final Dependencies store;
  private final MemoryReservation memory;
  private final Runnable ended;
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
  private boolean running;
  private boolean finished;

  /**
   * Writes the stream's staged files. Accessed only by the task that is currently processing the
   * stream.
   */
  private Upload upload;

  /** Stage that must complete before the next step runs, or null. */
  private CompletionStage<Void> awaited;

  /**
   * Creates a receiver and requests the first messages.
   *
   * @param ended called once, after all resources of the stream are released
   */
  UploadStream(Form<Q, R> form, RpcStream<R> responses, Dependencies store, Runnable ended) {
    this.form = form;
    this.responses = responses;
    this.store = store;
    this.memory = store.memory().open();
    this.ended = ended;
    responses.request(AHEAD);
  }

  @Override
  public void onMessage(Q message) {
    if (memory.tryGrow(form.bytes(message))) {
      submit(() -> take(message));
    } else {
      submit(
          () -> {
            throw new RpcException(
                RpcStatus.RESOURCE_EXHAUSTED, MemoryReservation.busy().getMessage());
          });
    }
  }

  @Override
  public void onComplete() {
    submit(this::finish);
  }

  @Override
  public void onError(RpcException failure) {
    submit(() -> end(null));
  }

  private void submit(Runnable step) {
    synchronized (this) {
      waiting.addLast(step);
      if (running) {
        return;
      }
      running = true;
    }
    drainOnWorker();
  }

  private void drainOnWorker() {
    try {
      store.workers().execute(this::drain);
    } catch (RejectedExecutionException full) {
      // No task of this stream is running, so it is safe to close it on this thread.
      end(
          new RpcException(
              RpcStatus.RESOURCE_EXHAUSTED,
              "Too many imports are running on this store. Retry later."));
    }
  }

  private void drain() {
    while (true) {
      Runnable step;
      synchronized (this) {
        step = waiting.pollFirst();
        if (step == null) {
          running = false;
          return;
        }
      }
      if (finished) {
        continue;
      }
      try {
        step.run();
      } catch (RuntimeException failure) {
        end(store.translate().apply(failure));
      }
      if (awaited != null) {
        CompletionStage<Void> before = awaited;
        awaited = null;
        before.whenComplete((done, failure) -> drainOnWorker());
        return;
      }
    }
  }

  private void take(Q message) {
    Optional<SSTMeta> meta = form.meta(message);
    if (meta.isPresent()) {
      if (upload != null) {
        throw FileNames.invalid("An import stream must contain only one meta message.");
      }
      upload = store.begin().apply(meta.get());
    } else if (upload == null) {
      throw FileNames.invalid("An import stream must start with a meta message.");
    } else if (form.needsTime(message) && !upload.hasTime()) {
      awaited = findTime(message);
      return;
    } else {
      form.put(upload, message);
    }
    memory.shrink(form.bytes(message));
    responses.request(1);
  }

  /** Fetches the TTL start time, then processes the message ahead of any later ones. */
  private CompletionStage<Void> findTime(Q message) {
    return store
        .time()
        .apply(upload.meta())
        .handle(
            (seconds, failure) -> {
              Runnable next =
                  () -> {
                    if (failure != null) {
                      throw new CompletionException(failure);
                    }
                    upload.ttlStart(seconds);
                    take(message);
                  };
              synchronized (this) {
                waiting.addFirst(next);
              }
              return null;
            });
  }

  private void finish() {
    if (upload == null) {
      throw FileNames.invalid("An import stream must start with a meta message.");
    }
    memory.close(); // All messages have been written to files.
    List<SSTMeta> metas = upload.finish();
    upload.close(); // Releases the names, which the client's next request may need.
    responses.send(form.response(metas));
    responses.complete();
    end(null);
  }

  private void end(RpcException failure) {
    if (finished) {
      return;
    }
    finished = true;
    memory.close();
    if (upload != null) {
      upload.close();
    }
    if (failure != null) {
      responses.fail(failure);
    }
    ended.run();
  }
}
