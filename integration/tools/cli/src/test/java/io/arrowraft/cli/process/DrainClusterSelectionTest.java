package io.arrowraft.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.arrowraft.cli.store.StoreCommand;
import io.arrowraft.storage.rocks.DataDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests how {@code store drain} selects the cluster when several run on one machine. */
class DrainClusterSelectionTest {
  private final StringWriter output = new StringWriter();
  private final List<FakePlacementDriver> running = new ArrayList<>();
  @TempDir private Path data;

  @AfterEach
  void stop() {
    running.forEach(placement -> placement.server.stop(0));
  }

  @Test
  void selectsClusterByDataDirectory() throws IOException {
    FakePlacementDriver target = new FakePlacementDriver("7");
    try (ControlSocket up = ControlSocket.open(data, line -> response(line, target))) {
      assertThat(drain("--data=" + data)).as(output.toString()).isZero();
    }
    assertThat(requests(target)).contains("GET /pd/api/v1/store/4");
    assertThat(output.toString()).contains("store 4 is a tombstone: it is stopped");
  }

  @Test
  void sendsNoRequestWhenNoClusterRunsInDirectory() throws IOException {
    FakePlacementDriver other = new FakePlacementDriver("8");

    assertThat(drain("--data=" + data)).isNotZero();
    assertThat(output.toString()).contains("No `up` process is running for the directory " + data);
    assertThat(requests(other)).isEmpty();
  }

  @Test
  void rejectsAddressOfAnotherClusterBeforeDraining() throws IOException {
    FakePlacementDriver target = new FakePlacementDriver("7");
    FakePlacementDriver other = new FakePlacementDriver("8");
    try (ControlSocket up = ControlSocket.open(data, line -> response(line, target))) {
      assertThat(drain("--data=" + data, "--pd=" + other.address())).isNotZero();
    }
    assertThat(output.toString()).contains("--pd refers to cluster 8").contains("runs cluster 7");
    assertThat(requests(target)).containsOnly("GET /pd/api/v1/members");
    assertThat(requests(other)).containsOnly("GET /pd/api/v1/members");
  }

  @Test
  void namesStoreByItsIdOnceAssigned() {
    ClusterLayout layout = new ClusterLayout(data, 4, 1, LocalPorts.of(2379, null, null));
    assertThat(layout.storeName(4)).contains(layout.storeData(4).toString());
    try (DataDirectory directory = DataDirectory.open(layout.storeData(4))) {
      directory.claim(new DataDirectory.Owner("store", 7, 8));
      assertThat(layout.storeName(4)).isEqualTo("store 8");
    }
  }

  private int drain(String... options) {
    List<String> words = new ArrayList<>(List.of("drain", "4"));
    Collections.addAll(words, options);
    PrintWriter writer = new PrintWriter(output, true);
    CommandLine store = new CommandLine(new StoreCommand());
    StoreCommand.COMMANDS.forEach(store::addSubcommand);
    return store.setOut(writer).setErr(writer).execute(words.toArray(String[]::new));
  }

  private static String response(String line, FakePlacementDriver placement) {
    return line.equals("placement") ? placement.address() : "it is stopped";
  }

  private static List<String> requests(FakePlacementDriver placement) {
    return List.copyOf(placement.requests);
  }

  /** A fake of the placement driver's HTTP API in which store 4 is already a tombstone. */
  private final class FakePlacementDriver {
    private final HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final List<String> requests = Collections.synchronizedList(new ArrayList<>());

    FakePlacementDriver(String clusterId) throws IOException {
      String response =
          "{\"header\":{\"cluster_id\":"
              + clusterId
              + "},\"store\":{\"address\":\"127.0.0.1:1\",\"state_name\":\"Tombstone\"}}";
      server.createContext(
          "/",
          exchange -> {
            requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
            byte[] body = response.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
          });
      server.start();
      running.add(this);
    }

    String address() {
      return "127.0.0.1:" + server.getAddress().getPort();
    }
  }
}
