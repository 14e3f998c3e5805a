package io.arrowraft.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.proto.pdpb.GetMembersRequest;
import io.arrowraft.proto.pdpb.GetMembersResponse;
import io.arrowraft.proto.pdpb.PDGrpc;
import io.arrowraft.proto.pdpb.RegionHeartbeatRequest;
import io.arrowraft.proto.pdpb.RegionHeartbeatResponse;
import io.arrowraft.proto.route.ProbeResponse;
import io.arrowraft.proto.route.RoutesGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.rpc.route.ClusterNodes;
import io.arrowraft.rpc.route.Forwarder;
import io.arrowraft.rpc.route.RoutedRpcClient;
import io.arrowraft.runtime.Environment;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.simulation.world.SimulatedNode;
import io.arrowraft.simulation.world.SimulatedWorld;
import io.arrowraft.simulation.world.WorldOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that the probes of routes do not cut off a node that is only slow. */
class SlowNodeTest {
  private static final String ADDRESS = "server:1";
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final RpcMethod<GetMembersRequest, GetMembersResponse> CALL =
      RpcMethods.of(PDGrpc.getGetMembersMethod());
  private static final RpcMethod<RegionHeartbeatRequest, RegionHeartbeatResponse> HEARTBEATS =
      RpcMethods.of(PDGrpc.getRegionHeartbeatMethod());

  private final SimulatedWorld world = new SimulatedWorld(1, WorldOptions.calm());
  private final SimulatedNode client = world.newNode("client");
  private final SimulatedNode server = world.newNode("server");
  private RoutedRpcClient routed;
  private int probes;

  @BeforeEach
  void start() {
    Environment environment = client.environment();
    ClusterNodes nodes =
        ClusterNodes.members(
            () -> CompletableFuture.completedFuture(List.of(ADDRESS, "absent:1")),
            environment.time());
    RpcService service =
        RpcService.named(PDGrpc.SERVICE_NAME)
            .unary(
                CALL,
                (request, call) ->
                    CompletableFuture.completedFuture(GetMembersResponse.getDefaultInstance()))
            .stream(HEARTBEATS, (responses, call) -> new Failures<>())
            .build();
    Forwarder forwarder =
        new Forwarder(
            world.network().client(server), nodes, environment.time(), environment.meters());
    world
        .network()
        .servers(server)
        .bind("server", 1, countingProbes(forwarder.serve(List.of(service))));
    routed =
        new RoutedRpcClient(
            world.network().client(client),
            nodes,
            method -> true,
            environment.loops().newLoop("routes"),
            world.newGenerator("routes"));
  }

  @Test
  void keepsHeartbeatStreamWhileNodeIsPaused() {
    Failures<RegionHeartbeatResponse> failures = new Failures<>();
    server.pause(Duration.ofSeconds(3));

    routed
        .open(ADDRESS, HEARTBEATS, Duration.ZERO, failures)
        .send(RegionHeartbeatRequest.getDefaultInstance());

    assertThat(world.runUntil(() -> routed.isUnresponsive(ADDRESS), TIMEOUT)).isTrue();
    world.runFor(TIMEOUT);
    assertThat(failures.received).isEmpty();
  }

  @Test
  void completesResentCallIfNodeRespondsWithinTheTimeout() {
    world.network().setDelay(client, server, Duration.ofMillis(2_500));
    int attempts = 0;
    CompletableFuture<?> call;
    do {
      attempts++;
      call = routed.call(ADDRESS, CALL, GetMembersRequest.getDefaultInstance(), TIMEOUT);
      assertThat(world.runUntil(call::isDone, TIMEOUT.multipliedBy(2))).isTrue();
    } while (call.isCompletedExceptionally() && attempts < 10);

    assertThat(call).isCompleted();
  }

  @Test
  void probesPausedNodeOncePerSecond() {
    server.pause(Duration.ofSeconds(3));

    assertThat(routed.call(ADDRESS, CALL, GetMembersRequest.getDefaultInstance(), TIMEOUT))
        .isNotDone();
    world.runFor(TIMEOUT);

    assertThat(probes).isBetween(1, 4);
  }

  @Test
  void keepsUnrepeatableCallUntilNodeIsSilentForTheWholeLimit() {
    CompletableFuture<Void> call = new CompletableFuture<>();
    routed.abortAfterSilence(ADDRESS, call, TIMEOUT);
    for (int i = 0; i < 3; i++) {
      server.pause(TIMEOUT.minusSeconds(1));
      world.runFor(TIMEOUT);
    }
    assertThat(call).isNotDone();

    server.pause(TIMEOUT.multipliedBy(2));
    world.runFor(TIMEOUT.plusSeconds(1));

    assertThat(call).isCompletedExceptionally();
  }

  private List<RpcService> countingProbes(List<RpcService> services) {
    RpcService counting =
        RpcService.named(RoutesGrpc.SERVICE_NAME)
            .unary(
                RpcMethods.of(RoutesGrpc.getProbeMethod()),
                (request, call) -> {
                  probes++;
                  return CompletableFuture.completedFuture(ProbeResponse.getDefaultInstance());
                })
            .build();
    return services.stream()
        .map(each -> each.name().equals(counting.name()) ? counting : each)
        .toList();
  }

  private static final class Failures<T> implements RpcReceiver<T> {
    final List<RpcException> received = new ArrayList<>();

    @Override
    public void onMessage(T message) {}

    @Override
    public void onComplete() {}

    @Override
    public void onError(RpcException failure) {
      received.add(failure);
    }
  }
}
