package io.arrowraft.simulation.world;

import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcServer;
import io.arrowraft.runtime.rpc.RpcServers;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.rpc.RpcStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Carries calls and streams between nodes, with simulated delay, loss, reordering and partitions.
 */
public final class SimulatedNetwork {
  /** Maximum factor by which the delay of a stray (late) message exceeds a normal delay. */
  private static final int STRAY_FACTOR = 20;

  private static final Duration KEEP_ALIVE_MIN = Duration.ofMillis(500);
  private static final Duration KEEP_ALIVE_MAX = Duration.ofSeconds(5);

  /** The time after which the real transport closes a connection that drops all packets. */
  private static final Duration USER_TIMEOUT = Duration.ofSeconds(6);

  private final SimulatedWorld world;
  private final Map<String, Listening> listening = new LinkedHashMap<>();
  private final Map<String, String> reused = new LinkedHashMap<>();
  private final TreeSet<String> cutLinks = new TreeSet<>();
  private final TreeSet<String> silentLinks = new TreeSet<>();
  private final Map<String, Long> linkDelayNanos = new HashMap<>();
  private long forwardedMessages;
  private final List<SimulatedStream<?, ?>> streams = new ArrayList<>();
  private MessageTap tap = (from, method, message) -> {};
  private boolean disturbed = true;
  private int nextPort = 20_000;

  SimulatedNetwork(SimulatedWorld world) {
    this.world = world;
  }

  /** Returns an RPC client for {@code node}. */
  public RpcClient client(SimulatedNode node) {
    return new SimulatedClient(this, node, node.life(), Map::of);
  }

  /** Returns the RPC server factory for {@code node}. */
  public RpcServers servers(SimulatedNode node) {
    return (host, port, services) -> bind(node, host, port, services);
  }

  /**
   * Drops messages from {@code from} to {@code to} until {@link #heal} is called. Streams over the
   * link either fail immediately or stall until a keep-alive detects the failure.
   */
  public void cut(SimulatedNode from, SimulatedNode to) {
    world.trace().add("cut " + from.name() + ">" + to.name());
    cutLinks.add(link(from, to));
    if (world.random().nextBoolean()) {
      breakStreams(stream -> stream.uses(from, to), "link cut");
    }
  }

  /**
   * Like {@link #cut}, but neither side is notified: streams, including new ones, stall for as long
   * as real connections do.
   */
  public void drop(SimulatedNode from, SimulatedNode to) {
    world.trace().add("drop " + link(from, to));
    cutLinks.add(link(from, to));
    silentLinks.add(link(from, to));
  }

  /** Adds a fixed latency to the messages from {@code from} to {@code to}. */
  public void setDelay(SimulatedNode from, SimulatedNode to, Duration delay) {
    if (!delay.isZero()) {
      linkDelayNanos.put(link(from, to), delay.toNanos());
    }
  }

  /** Returns the number of requests, except probes, that were sent to be forwarded. */
  public long forwardedMessages() {
    return forwardedMessages;
  }

  void countRequest(RpcMethod<?, ?> method, Map<String, String> headers) {
    if (!method.name().equals("Probe")
        && (headers.containsKey("tikv-forwarded-host")
            || headers.containsKey("pd-forwarded-host"))) {
      forwardedMessages++;
    }
  }

  /** Restores all links. */
  public void heal() {
    world.trace().add("heal");
    cutLinks.clear();
    silentLinks.clear();
  }

  /** Enables or disables random message loss and extra delays. Disabled in the liveness phase. */
  public void setDisturbed(boolean disturbed) {
    this.disturbed = disturbed;
  }

  /** Sets the observer of all stream messages. */
  public void setTap(MessageTap listener) {
    tap = listener;
  }

  MessageTap tap() {
    return tap;
  }

  SimulatedWorld world() {
    return world;
  }

  /**
   * Redirects all traffic for {@code address} to the server at {@code by}, to simulate address
   * reuse.
   */
  public void reuse(String address, String by) {
    reused.put(address, by);
  }

  Listening listening(String address) {
    return listening.get(reused.getOrDefault(address, address));
  }

  boolean isCut(SimulatedNode from, SimulatedNode to) {
    return !cutLinks.isEmpty() && cutLinks.contains(link(from, to));
  }

  boolean isSilent(SimulatedNode from, SimulatedNode to) {
    return silentLinks.contains(link(from, to));
  }

  /** Decides randomly whether the next message is lost. */
  boolean loses() {
    double loss = world.options().messageLoss();
    return disturbed && loss > 0 && world.random().nextDouble() < loss;
  }

  /**
   * Returns whether messages of this method may be duplicated. This applies to Raft messages and to
   * transactional commands, which clients retry. A real connection never duplicates other messages.
   */
  boolean repeats(RpcMethod<?, ?> method) {
    return method.name().equals("Send") || method.name().startsWith("Kv");
  }

  /** Decides randomly whether the next message is duplicated. */
  boolean duplicates() {
    double duplicate = world.options().messageDuplicate();
    return disturbed && duplicate > 0 && world.random().nextDouble() < duplicate;
  }

  /** Returns the delay for the second copy of a message. */
  long strayNanos() {
    return delayNanos() * (1 + world.random().nextInt(STRAY_FACTOR));
  }

  /** Returns the delay of the next message on a link. */
  long delayNanos(SimulatedNode from, SimulatedNode to) {
    return delayNanos()
        + (linkDelayNanos.isEmpty() ? 0 : linkDelayNanos.getOrDefault(link(from, to), 0L));
  }

  long delayNanos() {
    WorldOptions options = world.options();
    long delay = world.delayBetween(options.messageDelayMin(), options.messageDelayMax());
    boolean stray =
        disturbed
            && options.messageStray() > 0
            && world.random().nextDouble() < options.messageStray();
    return stray ? delay * (1 + world.random().nextInt(STRAY_FACTOR)) : delay;
  }

  /** Runs {@code news} after the time that a keep-alive would take to detect a dead connection. */
  void afterKeepAlive(SimulatedNode from, SimulatedNode to, Runnable news) {
    long delay =
        isSilent(from, to)
            ? USER_TIMEOUT.toNanos()
            : world.delayBetween(KEEP_ALIVE_MIN, KEEP_ALIVE_MAX);
    world.schedule(world.nowNanos() + delay, null, news);
  }

  void add(SimulatedStream<?, ?> stream) {
    streams.add(stream);
  }

  void remove(SimulatedStream<?, ?> stream) {
    streams.remove(stream);
  }

  void onCrash(SimulatedNode node) {
    listening.values().removeIf(bound -> bound.node() == node);
    breakStreams(stream -> stream.touches(node), "peer crashed");
  }

  private void breakStreams(
      java.util.function.Predicate<SimulatedStream<?, ?>> which, String reason) {
    for (SimulatedStream<?, ?> stream : List.copyOf(streams)) {
      if (which.test(stream)) {
        stream.breakOff(reason);
      }
    }
  }

  private RpcServer bind(SimulatedNode node, String host, int port, List<RpcService> services) {
    String address = host + ":" + (port == 0 ? nextPort++ : port);
    if (listening.containsKey(address)) {
      throw new RpcException(RpcStatus.UNAVAILABLE, "cannot listen on " + address + ": in use");
    }
    Map<String, RpcService.Binding<?, ?>> bindings = new LinkedHashMap<>();
    for (RpcService service : services) {
      service
          .bindings()
          .values()
          .forEach(binding -> bindings.put(binding.method().fullName(), binding));
    }
    listening.put(address, new Listening(node, bindings));
    return new RpcServer() {
      @Override
      public String address() {
        return address;
      }

      @Override
      public void close(Duration grace) {
        listening.remove(address);
      }
    };
  }

  private static String link(SimulatedNode from, SimulatedNode to) {
    return from.name() + ">" + to.name();
  }

  /** The node and services bound to an address. */
  record Listening(SimulatedNode node, Map<String, RpcService.Binding<?, ?>> bindings) {
    @SuppressWarnings("unchecked")
    <Q, R> RpcService.Binding<Q, R> binding(RpcMethod<Q, R> method) {
      // Safe because a method name implies the same message types on both sides.
      return (RpcService.Binding<Q, R>) bindings.get(method.fullName());
    }
  }
}
