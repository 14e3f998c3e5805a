package io.arrowraft.rpc.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.proto.pdpb.GetMembersRequest;
import io.arrowraft.proto.pdpb.GetMembersResponse;
import io.arrowraft.proto.pdpb.Member;
import io.arrowraft.proto.pdpb.PDGrpc;
import io.arrowraft.proto.pdpb.PutStoreRequest;
import io.arrowraft.proto.pdpb.PutStoreResponse;
import io.arrowraft.proto.pdpb.TsoRequest;
import io.arrowraft.proto.pdpb.TsoResponse;
import io.arrowraft.proto.route.ProbeRequest;
import io.arrowraft.proto.route.ProbeResponse;
import io.arrowraft.proto.route.RoutesGrpc;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.rpc.grpc.tls.LocalCertificates;
import io.arrowraft.rpc.route.ClusterNodes;
import io.arrowraft.rpc.route.ForwardedCaller;
import io.arrowraft.rpc.route.Forwarder;
import io.arrowraft.runtime.rpc.ClusterIdentity;
import io.arrowraft.runtime.rpc.RpcClient;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcReceiver;
import io.arrowraft.runtime.rpc.RpcServer;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.rpc.RpcStream;
import io.arrowraft.runtime.security.CertificateNames;
import io.arrowraft.runtime.security.Role;
import io.arrowraft.runtime.security.SecurityOptions;
import io.arrowraft.runtime.threads.OpenResources;
import io.arrowraft.runtime.threads.SystemTime;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests forwarding between servers with TLS. The simulator tests the choice of the route. */
class ForwardingTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final String HOST = "pd-forwarded-host";
  private static final RpcMethod<GetMembersRequest, GetMembersResponse> WHO =
      RpcMethods.of(PDGrpc.getGetMembersMethod());
  private static final RpcMethod<PutStoreRequest, PutStoreResponse> FOR_MEMBERS =
      RpcMethods.of(PDGrpc.getPutStoreMethod());
  private static final RpcMethod<TsoRequest, TsoResponse> ECHO =
      RpcMethods.of(PDGrpc.getTsoMethod());

  private static LocalCertificates certificates;
  private final OpenResources opened = new OpenResources();
  private final List<String> nodes = new CopyOnWriteArrayList<>();
  private final AtomicInteger executed = new AtomicInteger();
  private RpcMethod<TsoRequest, TsoResponse> echo = ECHO;
  private volatile Duration cost = Duration.ZERO;

  @BeforeAll
  static void createCertificates(@TempDir Path directory) throws IOException {
    certificates = LocalCertificates.in(directory);
  }

  @AfterEach
  void close() {
    opened.close();
  }

  @Test
  void targetSeesOriginalCallerWhoCannotClaimAnotherIdentity() {
    String target = serve("target").address();
    String hop = serve("hop").address();
    String forged = "MEMBER:member";

    assertThat(who(client(Role.CLIENT, Map.of(HOST, "https://" + target)), hop))
        .isEqualTo("target: client as client");
    assertThat(
            who(
                client(Role.CLIENT, Map.of(HOST, target, ForwardedCaller.CALLER_HEADER, forged)),
                hop))
        .isEqualTo("target: client as client");
    assertThat(who(client(Role.CLIENT, Map.of(ForwardedCaller.CALLER_HEADER, forged)), target))
        .isEqualTo("target: client as client");
    assertThatThrownBy(
            () ->
                client(Role.CLIENT, Map.of(HOST, target))
                    .call(hop, FOR_MEMBERS, PutStoreRequest.getDefaultInstance(), TIMEOUT)
                    .join())
        .hasMessageContaining("requires the role member");
  }

  @Test
  void callerHasLowerOfTheRolesThatBothNodesAssign() {
    String strict =
        serve(
                "strict",
                new CertificateNames(List.of("administrator"), List.of("member"), List.of(), true))
            .address();
    String usual = serve("usual").address();

    assertThat(who(client(Role.ADMINISTRATOR, Map.of(HOST, strict)), usual))
        .isEqualTo("strict: administrator as client");
    assertThat(who(client(Role.ADMINISTRATOR, Map.of(HOST, usual)), strict))
        .isEqualTo("usual: administrator as client");
    assertThatThrownBy(() -> who(client(Role.CLIENT, Map.of(HOST, strict)), usual))
        .hasMessageContaining("the certificate 'client' is not allowed to connect");
  }

  @Test
  void doesNotForwardToAddressOutsideCluster() {
    String outside = serve("outside").address();
    nodes.clear();
    String hop = serve("hop").address();

    assertThatThrownBy(() -> who(client(Role.MEMBER, Map.of(HOST, outside)), hop))
        .hasMessageContaining("not a known node of this cluster");
    assertThat(executed).hasValue(0);
  }

  @Test
  void relaysStreamInOrderAndReportsLostTargetAsUnknownOutcome() {
    RpcServer target = serve("target");
    String hop = serve("hop").address();
    RpcClient client = client(Role.CLIENT, Map.of(HOST, target.address()));
    List<Integer> sent = IntStream.range(0, 500).boxed().toList();

    Collector completed = new Collector();
    RpcStream<TsoRequest> stream = client.open(hop, ECHO, TIMEOUT, completed);
    stream.request(Integer.MAX_VALUE);
    sent.forEach(count -> stream.send(TsoRequest.newBuilder().setCount(count).build()));
    stream.complete();
    assertThat(completed.ended.join()).isNull();
    assertThat(completed.counts).isEqualTo(sent);

    Collector broken = new Collector();
    RpcStream<TsoRequest> second = client.open(hop, ECHO, TIMEOUT, broken);
    second.request(1);
    second.send(TsoRequest.getDefaultInstance());
    broken.responded.join();
    target.close(Duration.ZERO);
    assertThat(broken.ended.join().outcomeUnknown()).isTrue();
  }

  @Test
  void limitsTheOpenStreamsOfOneHostUntilOneEnds() {
    String target = serve("target").address();
    String hop = serve("hop").address();
    RpcClient client = client(Role.CLIENT, Map.of(HOST, target));
    Collector last = null;
    RpcStream<TsoRequest> stream = null;
    for (int open = 0; open < 256; open++) {
      last = new Collector();
      stream = client.open(hop, ECHO, Duration.ZERO, last);
      stream.request(2);
      stream.send(TsoRequest.getDefaultInstance());
      last.responded.join();
    }

    assertThatThrownBy(() -> who(client(Role.CLIENT, Map.of(HOST, target)), hop))
        .hasMessageContaining("already forwarding 256 calls");

    stream.complete();
    assertThat(last.ended.join()).isNull();
    assertThat(who(client, hop)).startsWith("target");
  }

  @Test
  void probeOvertakesQueuedRequests() {
    String target = serve("target").address();
    RpcClient client = client(Role.CLIENT, Map.of());
    who(client, target);
    cost = Duration.ofMillis(5);

    List<CompletableFuture<GetMembersResponse>> queued =
        Stream.generate(
                () -> client.call(target, WHO, GetMembersRequest.getDefaultInstance(), TIMEOUT))
            .limit(200)
            .toList();
    RpcMethod<ProbeRequest, ProbeResponse> probe = RpcMethods.of(RoutesGrpc.getProbeMethod());
    CompletableFuture<Boolean> overtook =
        client
            .call(target, probe, ProbeRequest.getDefaultInstance(), TIMEOUT)
            .thenApply(response -> !queued.get(199).isDone());

    assertThat(overtook.join()).isTrue();
    cost = Duration.ZERO;
    queued.forEach(CompletableFuture::join);
  }

  /** gRPC reports the readiness of a call differently for each kind of stream. */
  @ParameterizedTest
  @EnumSource(names = "UNARY", mode = EnumSource.Mode.EXCLUDE)
  void relaysEveryKindOfStream(RpcMethod.Kind kind) {
    echo = new RpcMethod<>(ECHO.service(), ECHO.name(), kind, ECHO.requests(), ECHO.responses());
    String target = serve("target").address();
    String hop = serve("hop").address();

    Collector responses = new Collector();
    RpcStream<TsoRequest> stream =
        client(Role.CLIENT, Map.of(HOST, target)).open(hop, echo, TIMEOUT, responses);
    stream.request(2);
    stream.send(TsoRequest.newBuilder().setCount(7).build());
    stream.complete();

    assertThat(responses.ended.join()).isNull();
    assertThat(responses.counts).containsExactly(7);
  }

  private static String who(RpcClient client, String address) {
    return client
        .call(address, WHO, GetMembersRequest.getDefaultInstance(), TIMEOUT)
        .join()
        .getLeader()
        .getName();
  }

  private RpcClient client(Role role, Map<String, String> headers) {
    return transport(certificates.options(role)).withHeaders(() -> headers);
  }

  private GrpcRpcClient transport(SecurityOptions security) {
    return opened.add(
        new GrpcRpcClient("test", GrpcTransportOptions.defaults().withSecurity(security)));
  }

  private RpcServer serve(String name) {
    return serve(name, certificates.options(Role.MEMBER).names());
  }

  private RpcServer serve(String name, CertificateNames names) {
    SecurityOptions security = certificates.options(Role.MEMBER).withNames(names);
    RpcService service =
        RpcService.named(PDGrpc.SERVICE_NAME)
            .unary(
                WHO,
                (request, call) -> {
                  executed.incrementAndGet();
                  LockSupport.parkNanos(cost.toNanos());
                  String who =
                      "%s: %s as %s"
                          .formatted(name, call.caller().certificate(), call.caller().role());
                  return CompletableFuture.completedFuture(
                      GetMembersResponse.newBuilder()
                          .setLeader(Member.newBuilder().setName(who))
                          .build());
                })
            .unary(
                FOR_MEMBERS,
                (request, call) ->
                    CompletableFuture.completedFuture(PutStoreResponse.getDefaultInstance()))
            .stream(echo, (responses, call) -> new Echo(responses))
            .build();
    Forwarder forwarder =
        new Forwarder(
            transport(security),
            ClusterNodes.members(
                () -> CompletableFuture.completedFuture(nodes), SystemTime.INSTANCE),
            SystemTime.INSTANCE,
            new SimpleMeterRegistry());
    RpcServer server =
        new GrpcRpcServers(
                "test", GrpcTransportOptions.defaults().withSecurity(security), SystemTime.INSTANCE)
            .bind(
                "127.0.0.1",
                0,
                new ClusterIdentity().guard(forwarder.serve(List.of(service)), Set.of()));
    opened.add(() -> server.close(Duration.ZERO));
    nodes.add(server.address());
    return server;
  }

  private record Echo(RpcStream<TsoResponse> responses) implements RpcReceiver<TsoRequest> {
    Echo {
      responses.request(Integer.MAX_VALUE);
    }

    @Override
    public void onMessage(TsoRequest request) {
      responses.send(TsoResponse.newBuilder().setCount(request.getCount()).build());
    }

    @Override
    public void onComplete() {
      responses.complete();
    }

    @Override
    public void onError(RpcException failure) {}
  }

  private static final class Collector implements RpcReceiver<TsoResponse> {
    final List<Integer> counts = new CopyOnWriteArrayList<>();
    final CompletableFuture<Void> responded = new CompletableFuture<>();
    final CompletableFuture<RpcException> ended = new CompletableFuture<>();

    @Override
    public void onMessage(TsoResponse response) {
      counts.add(response.getCount());
      responded.complete(null);
    }

    @Override
    public void onComplete() {
      ended.complete(null);
    }

    @Override
    public void onError(RpcException failure) {
      responded.completeExceptionally(failure);
      ended.complete(failure);
    }
  }
}
