package io.arrowraft.simulation.cluster;

import io.arrowraft.proto.pd.PingResponse;
import io.arrowraft.proto.pdpb.BootstrapRequest;
import io.arrowraft.proto.pdpb.PutStoreRequest;
import io.arrowraft.runtime.rpc.ProtocolVersion;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcServers;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.rpc.RpcStream;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The software release that a machine runs, simulated by its behavior on the network. */
public enum Release {
  /** The previous release, whose nodes do not send a cluster id with their RPCs. */
  LAST {
    @Override
    RpcClient client(RpcClient network) {
      return new ClientWithoutClusterId(network);
    }

    @Override
    RpcServers servers(RpcServers network) {
      return (host, port, services) ->
          network.bind(host, port, services.stream().map(Release::withoutVersion).toList());
    }
  },
  THIS {
    @Override
    RpcClient client(RpcClient network) {
      return network;
    }

    @Override
    RpcServers servers(RpcServers network) {
      return network;
    }
  };

  /** The methods that the previous release does not serve. */
  private static final Set<String> NEW_METHODS = Set.of("CopyToReplicas", "Receive");

  /** Returns the RPC client used by nodes of this release. */
  abstract RpcClient client(RpcClient network);

  /** Returns the RPC servers used by nodes of this release. */
  abstract RpcServers servers(RpcServers network);

  private static RpcService withoutVersion(RpcService service) {
    RpcService.Builder old = RpcService.named(service.name());
    service.bindings().values().forEach(binding -> add(old, binding));
    return old.build();
  }

  private static <Q, R> void add(RpcService.Builder old, RpcService.Binding<Q, R> binding) {
    if (NEW_METHODS.contains(binding.method().name())) {
      return;
    }
    if (binding.unary() == null) {
      old.stream(binding.method(), binding.stream());
    } else {
      old.unary(
          binding.method(),
          (request, call) ->
              binding.unary().handle(request, call).thenApply(Release::toPreviousRelease));
    }
  }

  /** Converts a message to the form that the previous release would send or understand. */
  @SuppressWarnings("unchecked") // The result has the argument's type.
  private static <T> T toPreviousRelease(T message) {
    String version = ProtocolVersion.FIRST.toString();
    if (message instanceof PingResponse ping) {
      return (T) ping.toBuilder().clearVersion().build();
    } else if (message instanceof PutStoreRequest put) {
      return (T) put.toBuilder().setStore(put.getStore().toBuilder().setVersion(version)).build();
    } else if (message instanceof BootstrapRequest begin) {
      return (T)
          begin.toBuilder().setStore(begin.getStore().toBuilder().setVersion(version)).build();
    }
    return message;
  }

  private record ClientWithoutClusterId(RpcClient network) implements RpcClient {
    @Override
    public <Q, R> CompletableFuture<R> call(
        String address, RpcMethod<Q, R> method, Q request, Duration timeout) {
      return network
          .call(address, method, toPreviousRelease(request), timeout)
          .thenApply(Release::toPreviousRelease);
    }

    @Override
    public <Q, R> RpcStream<Q> open(
        String address, RpcMethod<Q, R> method, Duration timeout, RpcReceiver<R> responses) {
      return network.open(address, method, timeout, responses);
    }

    @Override
    public RpcClient withHeaders(Supplier<Map<String, String>> headers) {
      return this;
    }
  }
}
