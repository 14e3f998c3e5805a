package io.arrowraft.simulation.world;

import io.arrowraft.runtime.rpc.RpcCodec;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcReceiver;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * One direction of a stream. Delivers messages in order, and only as the receiver requests them.
 */
final class StreamDirection<T> {
  /** Number of in-flight messages at which the sender sees backpressure. */
  private static final int READY_MAX = 16;

  private final SimulatedNetwork network;
  private final RpcMethod<?, ?> method;

  private final Runnable onLoss;
  private final Queue<Runnable> arrived = new ArrayDeque<>();
  private RpcCodec<T> sendersCodec;
  private RpcCodec<T> receiversCodec;
  private SimulatedNode sender;

  /** The node that the messages travel to, or null if nothing listens at the address. */
  private SimulatedNode destination;

  private SimulatedNode receiverNode;
  private RpcReceiver<T> receiver;
  private long lastArrivalNanos;
  private int underWay;
  private int requested;
  private boolean closed;
  private boolean completed;
  private boolean stalled;
  private RpcReceiver<?> senderReceiver;

  StreamDirection(
      SimulatedNetwork network,
      RpcMethod<?, ?> method,
      RpcCodec<T> codec,
      SimulatedNode sender,
      Runnable onLoss) {
    this.network = network;
    this.method = method;
    this.sendersCodec = codec;
    this.receiversCodec = codec;
    this.sender = sender;

    this.onLoss = onLoss;
  }

  void connect(SimulatedNode from, SimulatedNode to) {
    sender = from;
    destination = to;
  }

  /** Sets the sender's codec. */
  void encodeWith(RpcCodec<T> codec) {
    sendersCodec = codec;
  }

  /** Sets the receiver's codec. */
  void decodeWith(RpcCodec<T> codec) {
    receiversCodec = codec;
  }

  void deliverTo(SimulatedNode node, RpcReceiver<T> to) {
    receiverNode = node;
    receiver = to;
    deliver();
  }

  /** Sets the listener that is notified when this direction can accept messages again. */
  void notifyReady(RpcReceiver<?> sendersReceiver) {
    senderReceiver = sendersReceiver;
  }

  RpcReceiver<T> receiver() {
    return receiver;
  }

  boolean isReady() {
    return !closed && underWay < READY_MAX;
  }

  void send(T message) {
    if (sender != null && !closed) {
      network.tap().sent(sender, method, message);
    }
    if (closed || completed || isStalled()) {
      return;
    }
    if (network.loses()) {
      onLoss.run();
      return;
    }
    byte[] bytes = WireBytes.encode(sendersCodec, message);
    underWay++;
    arriveInOrder(
        () -> {
          requested--;
          left();
          receive(bytes);
        });
    if (network.repeats(method) && network.duplicates()) {
      repeat(bytes);
    }
  }

  private void receive(byte[] bytes) {
    network.world().trace().add(method.name());
    network.world().trace().add(bytes);
    network.world().countMessage();
    receiver.onMessage(WireBytes.decode(receiversCodec, bytes));
  }

  /** Delivers a duplicate of the message, out of order. */
  private void repeat(byte[] bytes) {
    SimulatedWorld world = network.world();
    if (receiverNode != null) {
      world.schedule(
          world.nowNanos() + network.strayNanos(),
          receiverNode,
          () -> {
            if (!closed && receiver != null) {
              receive(bytes);
            }
          });
    }
  }

  /**
   * Completes the stream. Returns {@code false} if the signal is lost, which only a keep-alive
   * detects.
   */
  boolean complete() {
    return end(() -> receiver.onComplete());
  }

  /**
   * Fails the stream. Returns {@code false} if the signal is lost, which only a keep-alive detects.
   */
  boolean fail(RpcException failure) {
    return end(() -> receiver.onError(failure));
  }

  private boolean end(Runnable news) {
    if (closed || completed) {
      return true;
    }
    if (isStalled()) {
      return false;
    }
    completed = true;
    arriveInOrder(news);
    return true;
  }

  void request(int count) {
    requested += count;
    deliver();
  }

  void close() {
    closed = true;
    arrived.clear();
  }

  /**
   * Returns whether this direction has lost a message to a partition. If so, no later message is
   * delivered, even after the link is restored, and the stream fails after the keep-alive delay.
   */
  boolean isStalled() {
    if (!stalled && destination != null && network.isCut(sender, destination)) {
      stalled = true;
      network.afterKeepAlive(sender, destination, onLoss);
    }
    return stalled;
  }

  private void left() {
    underWay--;
    if (underWay == READY_MAX - 1 && senderReceiver != null && sender != null && sender.isUp()) {
      SimulatedWorld world = network.world();
      RpcReceiver<?> told = senderReceiver;
      world.schedule(world.nowNanos() + network.delayNanos(), sender, told::onReady);
    }
  }

  private void arriveInOrder(Runnable delivery) {
    SimulatedWorld world = network.world();
    lastArrivalNanos =
        Math.max(lastArrivalNanos, world.nowNanos() + network.delayNanos(sender, destination));
    // The event has no owner because the receiving node may not have accepted the stream yet.
    world.schedule(
        lastArrivalNanos,
        null,
        () -> {
          if (!closed) {
            arrived.add(delivery);
            deliver();
          }
        });
  }

  private void deliver() {
    if (receiver == null || closed || !receiverNode.isUp() || arrived.isEmpty()) {
      return;
    }
    SimulatedWorld world = network.world();
    // Run as a task of the receiving node, so that a crash or a pause stops delivery.
    world.schedule(world.nowNanos(), receiverNode, this::drain);
  }

  private void drain() {
    while (!closed && !arrived.isEmpty() && (requested > 0 || isEnd())) {
      arrived.poll().run();
    }
  }

  /**
   * Returns whether only the end-of-stream signal remains, which is delivered without a request.
   */
  private boolean isEnd() {
    return completed && underWay == 0;
  }
}
