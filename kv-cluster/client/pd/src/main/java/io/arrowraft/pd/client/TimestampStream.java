package io.arrowraft.pd.client;

import io.arrowraft.keys.Timestamp;
import io.arrowraft.pd.client.TimestampRequestStack.Caller;
import io.arrowraft.proto.pdpb.PDGrpc;
import io.arrowraft.proto.pdpb.TsoRequest;
import io.arrowraft.proto.pdpb.TsoResponse;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Durations;
import io.arrowraft.runtime.EventLoop;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.Timer;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Fetches timestamps over a single stream. Callers that arrive while a request is in flight are
 * batched into the next request, so the number of messages stays limited regardless of the number
 * of callers. Confined to the client's event loop.
 */
final class TimestampStream {
  private static final RpcMethod<TsoRequest, TsoResponse> TSO =
      RpcMethods.of(PDGrpc.getTsoMethod());
  private static final int BATCHES_IN_FLIGHT_MAX = 2;

  /**
   * Number of waiting callers needed to send a second request while one is in flight. With fewer,
   * the callers wait for the response and then share one request, because each message wakes a
   * thread on the client and on the server, which costs more than allocating the timestamps.
   */
  private static final int SECOND_BATCH_MIN = 1_000;

  private static final int BATCH_MAX = 10_000;

  private final PdClientConfig config;
  private final RpcClient rpc;
  private final EventLoop loop;
  private final TimeSource time;
  private final LeaderFinder finder;
  private final PdCalls calls;
  private final TimestampRequestStack arriving = new TimestampRequestStack();
  // Number of callers without a result, whether arriving, queued or in flight.
  private final AtomicInteger outstanding = new AtomicInteger();
  // Callers whose request has not been sent. Oldest first, and therefore ordered by deadline.
  private final ArrayDeque<Caller> waiting = new ArrayDeque<>();
  private Connection connection;
  private boolean connecting;
  private boolean closed;

  TimestampStream(
      PdClientConfig config,
      RpcClient rpc,
      EventLoop loop,
      TimeSource time,
      LeaderFinder finder,
      PdCalls calls) {
    this.config = config;
    this.rpc = rpc;
    this.loop = loop;
    this.time = time;
    this.finder = finder;
    this.calls = calls;
    loop.execute(() -> finder.addListener(this::leaderChanged));
  }

  /** Returns a new timestamp. May be called from any thread. */
  CompletableFuture<Timestamp> next() {
    int total = outstanding.incrementAndGet();
    if (total > config.timestampWaitersMax()) {
      outstanding.decrementAndGet();
      return CompletableFuture.failedFuture(
          new PdException(
              PdException.Code.OVERLOADED,
              "Too many timestamp requests: "
                  + (total - 1)
                  + " are already waiting. Back off and retry."));
    }
    Caller caller = new Caller();
    if (arriving.add(caller)) {
      loop.execute(this::takeArriving);
    }
    return caller.result;
  }

  void close() {
    loop.requireInLoop();
    closed = true;
    if (connection != null) {
      Connection ended = connection;
      connection = null;
      waiting.addAll(ended.takeBack());
      ended.end("the client is closed");
    }
    failAll(PdCalls.closedFailure());
  }

  private void takeArriving() {
    arriving.moveTo(waiting, time.nanos() + config.callTimeout().toNanos());
    if (closed) {
      failAll(PdCalls.closedFailure());
    } else if (connection != null) {
      connection.pump();
    } else {
      connect(0);
    }
  }

  private void leaderChanged(LeaderFinder.Leader leader) {
    if (connection != null && !connection.leader.equals(leader)) {
      Connection ended = connection;
      ended.end("the leader has changed");
      broken(ended, "the leader has changed");
    }
  }

  private void connect(int attempt) {
    if (connecting || closed) {
      return;
    }
    connecting = true;
    calls
        .leader()
        .whenComplete(
            (leader, failure) -> {
              connecting = false;
              if (closed) {
                return;
              }
              if (failure != null) {
                failAll(Async.cause(failure));
                return;
              }
              try {
                connection = new Connection(leader, attempt);
                connection.pump();
              } catch (RpcException openFailure) {
                connection = null;
                reconnectLater(attempt);
              }
            });
  }

  private void broken(Connection ended, String why) {
    if (connection != ended) {
      return;
    }
    connection = null;
    ended.timer.cancel();
    finder.forget(ended.leader);
    List<Caller> back = ended.takeBack();
    for (int i = back.size() - 1; i >= 0; i--) {
      waiting.addFirst(back.get(i));
    }
    expire(why);
    if (!waiting.isEmpty()) {
      reconnectLater(ended.attempt);
    }
  }

  private void reconnectLater(int attempt) {
    if (!connecting) {
      connecting = true;
      loop.schedule(
          calls.backoff(attempt),
          () -> {
            connecting = false;
            expire("no connection");
            if (!waiting.isEmpty()) {
              connect(attempt + 1);
            }
          });
    }
  }

  private void expire(String why) {
    while (!waiting.isEmpty() && waiting.peekFirst().deadlineNanos() - time.nanos() <= 0) {
      outstanding.decrementAndGet();
      waiting
          .pollFirst()
          .result
          .completeExceptionally(
              new PdException(
                  PdException.Code.TIMEOUT,
                  "No timestamp was received from the placement driver within "
                      + Durations.format(config.callTimeout())
                      + ": "
                      + why));
    }
  }

  private void failAll(Throwable failure) {
    List<Caller> failed = new ArrayList<>(waiting);
    waiting.clear();
    outstanding.addAndGet(-failed.size());
    failed.forEach(caller -> caller.result.completeExceptionally(failure));
  }

  /** One stream to one leader. */
  private final class Connection implements RpcReceiver<TsoResponse> {
    private final LeaderFinder.Leader leader;
    private final ArrayDeque<List<Caller>> inFlight = new ArrayDeque<>();
    private final RpcStream<TsoRequest> stream;
    private int attempt;
    private Timer timer = () -> {};
    private long oldestSentNanos;

    Connection(LeaderFinder.Leader leader, int attempt) {
      this.leader = leader;
      this.attempt = attempt;
      this.stream = rpc.open(leader.address(), TSO, Duration.ZERO, this);
      stream.request(BATCHES_IN_FLIGHT_MAX);
    }

    void pump() {
      while (!waiting.isEmpty() && maySend()) {
        int count = Math.min(waiting.size(), BATCH_MAX);
        List<Caller> batch = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
          batch.add(waiting.pollFirst());
        }
        inFlight.add(batch);
        stream.send(TsoRequest.newBuilder().setHeader(leader.header()).setCount(count).build());
        if (inFlight.size() == 1) {
          watch();
        }
      }
    }

    private boolean maySend() {
      return inFlight.isEmpty()
          || (inFlight.size() < BATCHES_IN_FLIGHT_MAX && waiting.size() >= SECOND_BATCH_MIN);
    }

    List<Caller> takeBack() {
      List<Caller> all = new ArrayList<>();
      inFlight.forEach(all::addAll);
      inFlight.clear();
      return all;
    }

    void end(String why) {
      timer.cancel();
      stream.fail(new RpcException(RpcStatus.CANCELLED, why));
    }

    @Override
    public void onMessage(TsoResponse response) {
      loop.execute(() -> onResponse(response));
    }

    @Override
    public void onComplete() {
      loop.execute(() -> broken(this, "the placement driver closed the stream"));
    }

    @Override
    public void onError(RpcException failure) {
      loop.execute(
          () -> {
            PdException permanent = PdFailures.permanent("Tso", failure);
            if (connection == this && permanent != null) {
              waiting.addAll(takeBack());
              failAll(permanent);
            }
            broken(this, failure.getMessage());
          });
    }

    private void onResponse(TsoResponse response) {
      List<Caller> batch = connection == this ? inFlight.peekFirst() : null;
      if (batch == null) {
        return;
      }
      PdException error = PdFailures.ofHeader("Tso", response.getHeader());
      if (error != null || response.getCount() != batch.size()) {
        String why =
            error != null
                ? error.getMessage()
                : "received " + response.getCount() + " timestamps, but requested " + batch.size();
        end(why);
        broken(this, why);
        return;
      }
      inFlight.pollFirst();
      attempt = 0;
      timer.cancel();
      if (!inFlight.isEmpty()) {
        watch();
      }
      stream.request(1);
      pump();
      outstanding.addAndGet(-batch.size());
      long last =
          Timestamp.of(response.getTimestamp().getPhysical(), response.getTimestamp().getLogical())
              .value();
      long first = last - batch.size() + 1;
      for (int i = 0; i < batch.size(); i++) {
        batch.get(i).result.complete(new Timestamp(first + i));
      }
    }

    private void watch() {
      oldestSentNanos = time.nanos();
      scheduleLeaderCheck();
    }

    /**
     * Monitors a pending response. Periodically checks the other members for a leader change, and
     * closes the stream if there is a new leader or the attempt timeout expires.
     */
    private void scheduleLeaderCheck() {
      timer =
          loop.schedule(
              LeaderFinder.LEADER_CHECK_DELAY,
              () -> {
                if (connection != this) {
                  return;
                }
                if (time.nanos() - oldestSentNanos >= config.attemptTimeout().toNanos()) {
                  String why = "no response within " + Durations.format(config.attemptTimeout());
                  end(why);
                  broken(this, why);
                } else {
                  // If the leader has changed, the finder notifies its listeners, including this
                  // one.
                  finder.isReplaced(leader);
                  scheduleLeaderCheck();
                }
              });
    }
  }
}
