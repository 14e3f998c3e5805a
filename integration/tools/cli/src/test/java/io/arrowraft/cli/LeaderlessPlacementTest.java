package io.arrowraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code ctl} while the placement driver is electing a leader. */
class LeaderlessPlacementTest {
  private final List<String> requests = Collections.synchronizedList(new ArrayList<>());

  /** The number of further requests that are rejected because there is no leader. */
  private final AtomicInteger leaderless = new AtomicInteger();

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();
  private HttpServer server;
  private boolean rejectsChanges;

  /** Addresses that precede that of {@link #server} in {@code --pd}. */
  private String otherMembers = "";

  @BeforeEach
  void start() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext("/", this::respond);
    server.start();
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private void respond(HttpExchange exchange) throws IOException {
    requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath());
    boolean isChange = exchange.getRequestMethod().equals("POST");
    boolean rejected = leaderless.getAndDecrement() > 0 || (isChange && rejectsChanges);
    byte[] body = (rejected ? "no leader" : "\"Done.\"").getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(rejected ? 503 : 200, body.length);
    exchange.getResponseBody().write(body);
    exchange.close();
  }

  private int ctl(String... arguments) {
    List<String> all = new ArrayList<>(List.of("ctl"));
    all.addAll(List.of(arguments));
    all.addAll(List.of("--pd", otherMembers + "127.0.0.1:" + server.getAddress().getPort()));
    return run(all.toArray(String[]::new));
  }

  private int run(String... arguments) {
    return ArrowraftCommand.commandLine(arguments)
        .setOut(new PrintWriter(out))
        .setErr(new PrintWriter(err))
        .execute(arguments);
  }

  @Test
  void retriesQueryUntilLeaderIsElected() {
    leaderless.set(2);

    assertThat(ctl("scheduler", "config", "x")).isZero();

    assertThat(requests).hasSize(3);
    assertThat(err.toString()).contains("no leader; retrying for up to 10 s").hasLineCount(1);
  }

  @Test
  void waitsForLeaderAndSendsChangeOnce() {
    leaderless.set(1);

    assertThat(ctl("scheduler", "pause", "x")).isZero();

    assertThat(requests)
        .containsExactly(
            "GET /pd/api/v1/leader", "GET /pd/api/v1/leader", "POST /pd/api/v1/schedulers/x");
    assertThat(out.toString()).contains("Done.");
  }

  @Test
  void doesNotRetryChangeThatMayHaveBeenApplied() {
    rejectsChanges = true;

    assertThat(ctl("scheduler", "pause", "x")).isEqualTo(1);

    assertThat(requests).hasSize(2);
    assertThat(err.toString()).contains("no leader");
  }

  @Test
  void skipsUnreachableAndLeaderlessMembersOfAnAddressList() throws IOException {
    HttpServer isolated =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    isolated.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(503, -1);
          exchange.close();
        });
    isolated.start();
    try {
      otherMembers = "127.0.0.1:1, 127.0.0.1:" + isolated.getAddress().getPort() + ",";

      assertThat(ctl("scheduler", "pause", "x")).as(err.toString()).isZero();
    } finally {
      isolated.stop(0);
    }

    assertThat(requests).containsExactly("GET /pd/api/v1/leader", "POST /pd/api/v1/schedulers/x");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ctl --pd %s scheduler pause x", "ctl scheduler --pd %s pause x"})
  void usesPdOptionGivenBeforeSubcommand(String line) {
    String addresses = "127.0.0.1:1,127.0.0.1:" + server.getAddress().getPort();

    assertThat(run(line.formatted(addresses).split(" "))).as(err.toString()).isZero();

    assertThat(requests).containsExactly("GET /pd/api/v1/leader", "POST /pd/api/v1/schedulers/x");
  }

  @ParameterizedTest
  @CsvSource({
    "config --store 1 set log.level info, --store",
    "scheduler --pd 127.0.0.1:1 pause x, --pd",
    "region --key k sibling 1, --key"
  })
  void rejectsAnOptionThatTheSubcommandWouldIgnore(String line, String option) {
    assertThat(ctl(line.split(" "))).isEqualTo(2);

    assertThat(err.toString()).startsWith("The option " + option);
    assertThat(requests).isEmpty();
  }

  @Test
  void healthCommandFailsWhenAMemberIsUnhealthy() {
    server.createContext(
        "/pd/api/v1/health",
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          exchange
              .getResponseBody()
              .write("[{\"health\":true},{\"health\":false}]".getBytes(StandardCharsets.UTF_8));
          exchange.close();
        });

    assertThat(ctl("health")).isEqualTo(1);
    assertThat(out.toString()).contains("yes", "no");
  }
}
