package io.arrowraft.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class CtlTableCommandTest {
  private static final String SLOW =
      """
      {"tables": {"items": []}, "catalog": {"reason": "no response within 700 ms"}}""";
  private static final String CURRENT =
      """
      {"tables": {"items": [{"name": "shop.orders"}]}, "catalog": null}""";

  private final StringWriter out = new StringWriter();
  private final StringWriter err = new StringWriter();

  @Test
  void waitsForSlowReadOfCatalog() throws IOException {
    assertThat(run(new CtlTableCommand(), SLOW, CURRENT)).isZero();
    assertThat(out.toString()).contains("shop.orders");
    assertThat(err.toString()).isEmpty();
  }

  @Test
  void failsIfCatalogStaysUnavailable() throws IOException {
    assertThat(run(new CtlTableCommand(Duration.ZERO), SLOW)).isOne();
    assertThat(err.toString()).contains("The catalog is unavailable (no response within 700 ms)");
  }

  /** Runs the command against a server that returns the pages one after another. */
  private int run(CtlTableCommand command, String... pages) throws IOException {
    Iterator<String> remaining = List.of(pages).iterator();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          byte[] body = remaining.next().getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
    try {
      return new CommandLine(command)
          .setOut(new PrintWriter(out))
          .setErr(new PrintWriter(err))
          .execute("--pd=127.0.0.1:" + server.getAddress().getPort());
    } finally {
      server.stop(0);
    }
  }
}
