package io.arrowraft.simulation.world;

import io.arrowraft.runtime.Async;
import io.arrowraft.runtime.Deadline;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.rpc.RpcStream;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The RPC client of one life (process incarnation) of a node. */
final class SimulatedClient implements RpcClient {
  private final SimulatedNetwork network;
  private final SimulatedWorld world;
  private final SimulatedNode node;
  private final int life;
  private final Supplier<Map<String, String>> headers;

  SimulatedClient(
      SimulatedNetwork network,
      SimulatedNode node,
      int life,
      Supplier<Map<String, String>> headers) {
    this.network = network;
    this.world = network.world();
    this.node = node;
    this.life = life;
    this.headers = headers;
  }

  @Override
  public RpcClient withHeaders(Supplier<Map<String, String>> other) {
    return new SimulatedClient(network, node, life, other);
  }

  @Override
  public <Q, R> CompletableFuture<R> call(
      String address, RpcMethod<Q, R> method, Q request, Duration timeout) {
    CompletableFuture<R> result = new CompletableFuture<>();
    if (!node.isLife(life)) {
      return result;
    }
    UnaryCall<Q, R> call = new UnaryCall<>(address, method, timeout, headers.get(), result);
    SimulatedWorld.Event late =
        world.schedule(
            world.nowNanos() + node.toWorldNanos(timeout), node, life, () -> call.expire());
    result.whenComplete((value, failure) -> late.cancel());
    byte[] bytes = WireBytes.encode(method.requests(), request);
    world.whenDue(node, life, () -> call.send(bytes));
    return result;
  }

  @Override
  public <Q, R> RpcStream<Q> open(
      String address, RpcMethod<Q, R> method, Duration timeout, RpcReceiver<R> responses) {
    return node.isLife(life)
        ? SimulatedStream.open(network, node, address, method, timeout, responses, headers.get())
        : SimulatedStream.ended(network, node, method);
  }

  private final class UnaryCall<Q, R> {
    private final String address;
    private final RpcMethod<Q, R> method;
    private final Duration timeout;
    private final Map<String, String> sent;
    private final CompletableFuture<R> result;
    private SimulatedCall serverSide;

    UnaryCall(
        String address,
        RpcMethod<Q, R> method,
        Duration timeout,
        Map<String, String> sent,
        CompletableFuture<R> result) {
      this.address = address;
      this.method = method;
      this.timeout = timeout;
      this.sent = sent;
      this.result = result;
    }

    void send(byte[] request) {
      SimulatedNetwork.Listening target = network.listening(address);
      if (target == null || !target.node().isUp()) {
        fail(RpcException.unreached(method + ": nothing listens at " + address, null));
        return;
      }
      SimulatedNode server = target.node();
      network.countRequest(method, sent);
      if (network.isCut(node, server) || network.loses()) {
        return;
      }
      world.schedule(
          world.nowNanos() + network.delayNanos(node, server),
          server,
          () -> arrive(target, request));
      if (network.repeats(method) && network.duplicates()) {
        world.schedule(
            world.nowNanos() + network.strayNanos(), server, () -> arrive(target, request));
      }
    }

    private void arrive(SimulatedNetwork.Listening target, byte[] request) {
      if (!target.equals(network.listening(address))) {
        return;
      }
      trace(request);
      SimulatedNode server = target.node();
      RpcService.Binding<Q, R> binding = target.binding(method);
      if (binding == null || binding.unary() == null) {
        respondFrom(
            server, null, new RpcException(RpcStatus.UNIMPLEMENTED, method + " is not served"));
        return;
      }
      serverSide =
          new SimulatedCall(node.name(), Optional.of(Deadline.after(timeout, server.time())), sent);
      int serverLife = server.life();
      handle(binding, WireBytes.decode(binding.method().requests(), request))
          .whenComplete(
              (value, failure) -> {
                byte[] response =
                    failure == null ? WireBytes.encode(method.responses(), value) : null;
                serverSide.end();
                world.whenDue(server, serverLife, () -> respondFrom(server, response, failure));
              });
    }

    private CompletionStage<R> handle(RpcService.Binding<Q, R> binding, Q request) {
      try {
        return binding.unary().handle(request, serverSide);
      } catch (RpcException refused) {
        return CompletableFuture.failedFuture(refused);
      }
    }

    private void respondFrom(SimulatedNode server, byte[] response, Throwable failure) {
      if (network.isCut(server, node) || network.loses() || !server.isUp()) {
        return;
      }
      world.schedule(
          world.nowNanos() + network.delayNanos(server, node),
          node,
          life,
          () -> {
            if (failure == null) {
              trace(response);
              result.complete(WireBytes.decode(method.responses(), response));
            } else {
              Throwable cause = Async.cause(failure);
              result.completeExceptionally(
                  cause instanceof RpcException
                      ? cause
                      : new RpcException(RpcStatus.INTERNAL, String.valueOf(cause), cause));
            }
          });
    }

    private void fail(RpcException failure) {
      world.schedule(
          world.nowNanos() + network.delayNanos(),
          node,
          life,
          () -> result.completeExceptionally(failure));
    }

    private void expire() {
      if (serverSide != null) {
        serverSide.cancel();
      }
      result.completeExceptionally(
          new RpcException(
              RpcStatus.DEADLINE_EXCEEDED,
              method + " at " + address + ": no response within " + timeout));
    }

    private void trace(byte[] message) {
      world.countMessage();
      world.trace().add(method.name());
      world.trace().add(message);
    }
  }
}
