package io.arrowraft.server.fakes;

import com.google.protobuf.MessageLite;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A fake RPC stream that records the messages a server sends, serializing them as a transport
 * would. Each message uses one unit of capacity, and the stream is ready only while capacity
 * remains.
 */
public final class RecordingStream<T extends MessageLite> implements RpcStream<T> {
  private final List<T> sent = new ArrayList<>();
  private int capacity;
  private boolean completed;
  private RpcException failure;

  public RecordingStream(int capacity) {
    this.capacity = capacity;
  }

  @Override
  public synchronized void send(T message) {
    try {
      sent.add(copy(message));
    } catch (com.google.protobuf.InvalidProtocolBufferException impossible) {
      throw new AssertionError(impossible);
    }
    capacity--;
    notifyAll();
  }

  @SuppressWarnings("unchecked") // A message's parser returns messages of the same type.
  private T copy(T message) throws com.google.protobuf.InvalidProtocolBufferException {
    return (T) message.getParserForType().parseFrom(message.toByteArray());
  }

  @Override
  public synchronized boolean isReady() {
    return capacity > 0;
  }

  public synchronized void addCapacity(int more) {
    capacity += more;
  }

  @Override
  public void request(int count) {}

  @Override
  public synchronized void complete() {
    completed = true;
    notifyAll();
  }

  @Override
  public synchronized void fail(RpcException cause) {
    if (failure == null) {
      failure = cause;
    }
    notifyAll();
  }

  public synchronized List<T> sent() {
    return List.copyOf(sent);
  }

  public synchronized RpcException failure() {
    return failure;
  }

  public synchronized boolean isCompleted() {
    return completed;
  }

  /** Waits until {@code count} messages have arrived or the stream is closed. */
  public synchronized List<T> await(int count) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    while (sent.size() < count && !completed && failure == null) {
      long left = end - System.nanoTime();
      if (left <= 0) {
        throw new AssertionError("Received only " + sent.size() + " of " + count + " messages");
      }
      try {
        wait(1 + left / 1_000_000);
      } catch (InterruptedException interrupted) {
        throw new AssertionError(interrupted);
      }
    }
    return List.copyOf(sent);
  }
}
