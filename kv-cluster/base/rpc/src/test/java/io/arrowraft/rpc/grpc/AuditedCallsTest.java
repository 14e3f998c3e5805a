package io.arrowraft.rpc.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.proto.backup.BackupLocation;
import io.arrowraft.proto.backup.RunTaskRequest;
import io.arrowraft.rpc.budget.ConnectionBudget;
import io.arrowraft.rpc.http.CsrfGuard;
import io.arrowraft.rpc.http.HttpRequest;
import io.arrowraft.rpc.http.HttpResult;
import io.arrowraft.runtime.security.AuditLog;
import io.arrowraft.runtime.security.Caller;
import io.arrowraft.runtime.security.SecurityOptions;
import io.arrowraft.runtime.threads.SystemTime;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.channel.ChannelHandler;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class AuditedCallsTest {
  private final List<String> lines = new ArrayList<>();
  private final AuditLog audit = new AuditLog(SystemTime.INSTANCE, lines::add);

  private void serve(String method, String uri, String body, int status) {
    AuditedCalls.http(
        audit,
        new AuditLog.Actor("ops", "host:1"),
        HttpRequest.of(method, uri, body),
        () -> CompletableFuture.completedFuture(HttpResult.error(status, "text")));
  }

  @Test
  void recordsHttpChangesAndDenialsButNotReads() {
    serve("GET", "/config", "", 200);
    serve("POST", "/unknown", "", 404);
    serve("DELETE", "/pd/api/v1/store/4", "", 200);
    serve("POST", "/config", "{}", 400);
    serve("GET", "/regions", "", 403);

    assertThat(lines)
        .satisfiesExactly(
            line -> assertThat(line).contains("succeeded", "ops", "DELETE /pd/api/v1/store/4"),
            line -> assertThat(line).contains("failed", "POST /config {}"),
            line -> assertThat(line).contains("denied", "GET /regions"));
  }

  @Test
  void recordsCrossSiteRequestsAsDenied() {
    EmbeddedChannel connection =
        new EmbeddedChannel(
            HttpExchange.handlers(
                    request -> CompletableFuture.failedFuture(new AssertionError("served")),
                    new CsrfGuard(SecurityOptions.none()),
                    Caller.UNCHECKED,
                    audit)
                .toArray(ChannelHandler[]::new)) {
          @Override
          public SocketAddress remoteAddress() {
            return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
          }
        };
    BudgetedChannel.open(connection, new ConnectionBudget(1, 1 << 20, SystemTime.INSTANCE));
    connection.writeInbound(
        Unpooled.copiedBuffer(
            "POST /config HTTP/1.1\r\nHost: localhost\r\nOrigin: https://evil.example\r\n\r\n",
            StandardCharsets.UTF_8));
    connection.finishAndReleaseAll();

    assertThat(lines).singleElement().asString().contains("denied", "POST /config");
  }

  @Test
  void recordsTheLocationOfABackupTaskWithoutItsCredentials() {
    assertThat(taskArguments("s3://backups/prod")).isEqualTo(" location=s3://backups/prod");
    assertThat(taskArguments("s3://id:hunter2@backups")).isEqualTo(" location=(omitted)");
  }

  private static String taskArguments(String url) {
    return AuditedCalls.arguments(
        RunTaskRequest.newBuilder()
            .setLocation(BackupLocation.newBuilder().setUrl(url).setSecretAccessKey("hunter2"))
            .build());
  }

  @Test
  void omitsSecretsOfParametersAndBodies() {
    serve("POST", "/config?token=hunter2&force=true", "{\"s3.secret\":\"hunter2\"}", 200);

    assertThat(lines).singleElement().asString().contains("force=true").doesNotContain("hunter2");
  }
}
