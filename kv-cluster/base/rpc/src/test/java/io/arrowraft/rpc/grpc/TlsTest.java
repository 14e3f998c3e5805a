package io.arrowraft.rpc.grpc;

import static io.arrowraft.testkit.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.proto.pdpb.GetMembersRequest;
import io.arrowraft.proto.pdpb.GetMembersResponse;
import io.arrowraft.proto.pdpb.PDGrpc;
import io.arrowraft.proto.pdpb.PutStoreRequest;
import io.arrowraft.proto.pdpb.PutStoreResponse;
import io.arrowraft.rpc.RpcMethods;
import io.arrowraft.rpc.grpc.tls.ClientTls;
import io.arrowraft.rpc.grpc.tls.LocalCertificates;
import io.arrowraft.rpc.grpc.tls.ServerTls;
import io.arrowraft.rpc.grpc.tls.TlsContexts;
import io.arrowraft.rpc.http.HttpHandler;
import io.arrowraft.rpc.http.HttpResult;
import io.arrowraft.runtime.rpc.AddressMapping;
import io.arrowraft.runtime.rpc.ClusterIdentity;
import io.arrowraft.runtime.rpc.RpcException;
import io.arrowraft.runtime.rpc.RpcMethod;
import io.arrowraft.runtime.rpc.RpcServer;
import io.arrowraft.runtime.rpc.RpcService;
import io.arrowraft.runtime.rpc.RpcStatus;
import io.arrowraft.runtime.security.CertificateNames;
import io.arrowraft.runtime.security.Role;
import io.arrowraft.runtime.security.SecurityOptions;
import io.arrowraft.runtime.threads.SystemTime;
import io.arrowraft.testkit.ChildJvm;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.ToDoubleFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TlsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final RpcMethod<GetMembersRequest, GetMembersResponse> FOR_CLIENTS =
      RpcMethods.of(PDGrpc.getGetMembersMethod());
  private static final RpcMethod<PutStoreRequest, PutStoreResponse> FOR_MEMBERS =
      RpcMethods.of(PDGrpc.getPutStoreMethod());
  private static final HttpHandler HTTP =
      request -> CompletableFuture.completedFuture(HttpResult.text("done"));

  @TempDir static Path shared;
  private static LocalCertificates certificates;

  private RpcServer server;

  @BeforeAll
  static void makeCertificates() throws IOException {
    certificates = LocalCertificates.in(shared);
  }

  @AfterEach
  void close() {
    if (server != null) {
      server.close(Duration.ZERO);
    }
  }

  @Test
  void verifiesTheAdvertisedNameOfAMappedAddress() {
    serve(certificates.options(Role.MEMBER));
    GetMembersRequest request = GetMembersRequest.getDefaultInstance();
    GrpcTransportOptions mapped =
        GrpcTransportOptions.defaults()
            .withSecurity(certificates.options(Role.CLIENT))
            .withAddressMapping(
                new AddressMapping(
                    Map.of("localhost:1", server.address(), "other.invalid:1", server.address())));

    try (GrpcRpcClient client = new GrpcRpcClient("test", mapped)) {
      client.call("localhost:1", FOR_CLIENTS, request, TIMEOUT).join();
      // The certificate is valid for the reachable address, which must not count.
      assertThatThrownBy(() -> client.call("other.invalid:1", FOR_CLIENTS, request, TIMEOUT).join())
          .hasStackTraceContaining("matching other.invalid");
    }
  }

  @Test
  void expiryGaugeFollowsARenewedCertificate(@TempDir Path mine) throws Exception {
    copy(shared, mine);
    LocalCertificates changing = LocalCertificates.in(mine);
    SimpleMeterRegistry meters = new SimpleMeterRegistry();
    ToDoubleFunction<String> daysLeft =
        name ->
            (meters
                        .get("arrowraft_tls_certificate_expiry_timestamp_seconds")
                        .tag("certificate", name)
                        .gauge()
                        .value()
                    - meters.get("arrowraft_clock_timestamp_seconds").gauge().value())
                / 86_400;

    try (NodeGauges gauges =
        new NodeGauges(meters, SystemTime.INSTANCE, changing.options(Role.MEMBER))) {
      gauges.addCertificate("unused", "", "");
      assertThat(daysLeft.applyAsDouble("node")).isBetween(3649.0, 3651.0);
      assertThat(daysLeft.applyAsDouble("unused")).isInfinite();

      // Replacing the CA as well makes the self-signed certificate acceptable.
      replaceMemberCertificate(changing, "-1H");
      Files.writeString(
          changing.authority(),
          Files.readString(changing.authority())
              + Files.readString(changing.certificate(Role.MEMBER)));
      awaitAccepted(
          () -> {
            if (daysLeft.applyAsDouble("node") > 1) {
              throw new RpcException(RpcStatus.UNAVAILABLE, "The files have not been reloaded.");
            }
          });
      assertThat(daysLeft.applyAsDouble("ca")).as("the issuer, not the old CA").isBetween(0.0, 1.0);
    }
  }

  @Test
  void grpcAndHttpShareThePortBehindTls() throws Exception {
    serve(certificates.options(Role.MEMBER));

    call(certificates.options(Role.CLIENT), FOR_CLIENTS, GetMembersRequest.getDefaultInstance());
    // Test a client that also offers HTTP/2, as browsers and curl do, and one that does not.
    for (HttpClient.Version version : HttpClient.Version.values()) {
      assertThat(send(Role.CLIENT, version, "GET", "/pd/api/v1/stores").body()).isEqualTo("done");
    }
  }

  @Test
  void permissionErrorNamesRequiredRoleAndCertificate() throws Exception {
    serve(certificates.options(Role.MEMBER));

    PutStoreRequest request = PutStoreRequest.getDefaultInstance();
    call(certificates.options(Role.MEMBER), FOR_MEMBERS, request);
    assertThatThrownBy(() -> call(certificates.options(Role.CLIENT), FOR_MEMBERS, request))
        .isInstanceOfSatisfying(
            RpcException.class,
            rejected -> assertThat(rejected.status()).isEqualTo(RpcStatus.PERMISSION_DENIED))
        .hasMessageContaining(
            "pdpb.PD/PutStore requires the role member, but the certificate 'client' has the role"
                + " client");
    HttpResponse<String> rejected = send(Role.CLIENT, "DELETE", "/pd/api/v1/store/4");
    assertThat(rejected.statusCode()).isEqualTo(403);
    assertThat(rejected.body())
        .isEqualTo(
            "DELETE /pd/api/v1/store/4 requires the role administrator, but the certificate"
                + " 'client' has the role client\n");
    assertThat(send(Role.ADMINISTRATOR, "DELETE", "/pd/api/v1/store/4").body()).isEqualTo("done");
    assertThat(send(Role.MEMBER, "GET", "/nowhere").statusCode()).isEqualTo(404);
  }

  @Test
  void rejectsCertificateThatIsNotOnAllowList() {
    serve(
        certificates
            .options(Role.MEMBER)
            .withNames(new CertificateNames(List.of("spark"), List.of(), List.of(), true)));

    call(certificates.options(Role.MEMBER), FOR_CLIENTS, GetMembersRequest.getDefaultInstance());
    assertThatThrownBy(
            () ->
                call(
                    certificates.options(Role.CLIENT),
                    FOR_CLIENTS,
                    GetMembersRequest.getDefaultInstance()))
        .hasMessageContaining(
            "the certificate 'client' is not allowed to connect"
                + " (see security.cert-allowed-cn)");
  }

  @Test
  void rejectsClientWithoutCertificateUnlessConfigured() {
    SecurityOptions withoutCertificate =
        SecurityOptions.of(certificates.authority().toString(), "", "");
    serve(certificates.options(Role.MEMBER));
    assertThatThrownBy(
            () -> call(withoutCertificate, FOR_CLIENTS, GetMembersRequest.getDefaultInstance()))
        .isInstanceOf(RpcException.class);
    server.close(Duration.ZERO);

    serve(
        certificates
            .options(Role.MEMBER)
            .withNames(new CertificateNames(List.of(), List.of(), List.of(), false)));
    call(withoutCertificate, FOR_CLIENTS, GetMembersRequest.getDefaultInstance());
    assertThatThrownBy(
            () -> call(withoutCertificate, FOR_MEMBERS, PutStoreRequest.getDefaultInstance()))
        .hasMessageContaining("a caller without a certificate common name");
  }

  @Test
  void reloadsCertificatesWithoutBreakingOpenConnections(@TempDir Path mine, @TempDir Path others)
      throws IOException {
    copy(shared, mine);
    LocalCertificates changing = LocalCertificates.in(mine);
    serve(changing.options(Role.MEMBER));
    GetMembersRequest request = GetMembersRequest.getDefaultInstance();
    try (GrpcRpcClient before = client(certificates.options(Role.CLIENT))) {
      call(before, FOR_CLIENTS, request);
      SecurityOptions later = LocalCertificates.in(others).options(Role.CLIENT);
      assertThatThrownBy(() -> call(later, FOR_CLIENTS, request)).isInstanceOf(RpcException.class);

      copy(others, mine);
      awaitAccepted(() -> call(later, FOR_CLIENTS, request));
      call(before, FOR_CLIENTS, request);
      // The server now uses the new CA, so it rejects new connections with the old certificates.
      assertThatThrownBy(() -> call(certificates.options(Role.CLIENT), FOR_CLIENTS, request))
          .isInstanceOf(RpcException.class);
    }
  }

  @ParameterizedTest
  @CsvSource({"-3d, expired at", "+3d, is not valid before"})
  void certificateOutsideItsValidityIsNeverLoaded(String start, String problem, @TempDir Path mine)
      throws Exception {
    copy(shared, mine);
    LocalCertificates changing = LocalCertificates.in(mine);
    SecurityOptions member = changing.options(Role.MEMBER);
    serve(member);

    replaceMemberCertificate(changing, start);

    assertThatThrownBy(() -> new ServerTls(member))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll(member.certPath(), problem);
    assertThatThrownBy(() -> new ClientTls(member)).hasMessageContaining(problem);
    // The running server validates reloaded files in the same way, so it keeps its previous
    // certificate.
    call(certificates.options(Role.CLIENT), FOR_CLIENTS, GetMembersRequest.getDefaultInstance());
  }

  /** Writes a key and a matching certificate that is valid for one day from {@code start}. */
  private static void replaceMemberCertificate(LocalCertificates files, String start)
      throws Exception {
    Path store = files.authority().resolveSibling("replacement.p12");
    ChildJvm.tool("keytool")
        .withArguments("-genkeypair", "-alias", "a", "-dname", "CN=member", "-keyalg", "EC")
        .withArguments("-startdate", start, "-validity", "1")
        .run("-storepass", "secret", "-keystore", store)
        .success();
    KeyStore keys = KeyStore.getInstance(store.toFile(), "secret".toCharArray());
    writePem(
        files.key(Role.MEMBER),
        "PRIVATE KEY",
        keys.getKey("a", "secret".toCharArray()).getEncoded());
    writePem(files.certificate(Role.MEMBER), "CERTIFICATE", keys.getCertificate("a").getEncoded());
  }

  private static void writePem(Path file, String type, byte[] der) throws IOException {
    String body = Base64.getMimeEncoder().encodeToString(der);
    Files.writeString(
        file, "-----BEGIN %s-----\n%s\n-----END %s-----\n".formatted(type, body, type));
  }

  @Test
  void plaintextServerBindsOnlyLoopbackUnlessInsecure() {
    GrpcTransportOptions plain = GrpcTransportOptions.defaults();
    assertThatThrownBy(() -> bind("0.0.0.0", plain))
        .hasMessageStartingWith("Cannot listen on 0.0.0.0 without TLS")
        .hasMessageEndingWith("pass --insecure if the network is trusted.");
    assertThatThrownBy(() -> new HttpServers("test", plain).bind("0.0.0.0", 0, HTTP))
        .hasMessageContaining("--insecure");

    server = bind("0.0.0.0", plain.withSecurity(SecurityOptions.none().withInsecure(true)));
  }

  private void serve(SecurityOptions security) {
    server = bind("127.0.0.1", GrpcTransportOptions.defaults().withSecurity(security));
  }

  private static RpcServer bind(String host, GrpcTransportOptions options) {
    RpcService service =
        RpcService.named(PDGrpc.SERVICE_NAME)
            .unary(
                FOR_CLIENTS,
                (request, call) ->
                    CompletableFuture.completedFuture(GetMembersResponse.getDefaultInstance()))
            .unary(
                FOR_MEMBERS,
                (request, call) ->
                    CompletableFuture.completedFuture(PutStoreResponse.getDefaultInstance()))
            .build();
    return new GrpcRpcServers("test", options, SystemTime.INSTANCE)
        .withHttp(HTTP)
        .bind(host, 0, new ClusterIdentity().guard(List.of(service), Set.of()));
  }

  private static GrpcRpcClient client(SecurityOptions security) {
    return new GrpcRpcClient("test", GrpcTransportOptions.defaults().withSecurity(security));
  }

  private <Q, R> void call(SecurityOptions security, RpcMethod<Q, R> method, Q request) {
    try (GrpcRpcClient client = client(security)) {
      call(client, method, request);
    }
  }

  private <Q, R> void call(GrpcRpcClient client, RpcMethod<Q, R> method, Q request) {
    try {
      client.call(server.address(), method, request, TIMEOUT).join();
    } catch (CompletionException failed) {
      throw (RpcException) failed.getCause();
    }
  }

  private static void awaitAccepted(Runnable success) {
    await("an accepted call", Duration.ofSeconds(20))
        .pollInterval(Duration.ofMillis(50))
        .ignoreExceptionsInstanceOf(RpcException.class)
        .until(
            () -> {
              success.run();
              return true;
            });
  }

  private static void copy(Path from, Path to) throws IOException {
    try (var files = Files.list(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
      }
    }
  }

  private HttpResponse<String> send(Role role, String method, String path) throws Exception {
    return send(role, HttpClient.Version.HTTP_2, method, path);
  }

  private HttpResponse<String> send(
      Role role, HttpClient.Version version, String method, String path) throws Exception {
    return HttpClient.newBuilder()
        .version(version)
        .sslContext(TlsContexts.ofJdk(certificates.options(role)))
        .build()
        .send(
            HttpRequest.newBuilder(URI.create("https://" + server.address() + path))
                .timeout(TIMEOUT)
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build(),
            HttpResponse.BodyHandlers.ofString());
  }
}
