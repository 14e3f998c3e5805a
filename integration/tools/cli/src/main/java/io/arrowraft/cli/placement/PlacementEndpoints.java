package io.arrowraft.cli.placement;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.arrowraft.cli.security.ClientTlsOptions;
import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.runtime.SharedDefaults;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The {@code --pd} option of every command that connects to a cluster, and HTTP requests that fail
 * over between its addresses. Paths are relative to {@code /pd/api/v1}. Failures are reported as
 * {@link IllegalStateException} with a message for the user.
 */
public final class PlacementEndpoints {
  /**
   * How long requests are retried while the placement driver has no leader. An election takes about
   * three seconds.
   */
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration RETRY_DELAY = Duration.ofMillis(500);
  private static final ObjectMapper JSON = new ObjectMapper();

  /**
   * The addresses of the placement driver's members. The member that responded most recently is
   * moved to the front.
   */
  @Option(
      names = "--pd",
      split = "\\s*,\\s*",
      splitSynopsisLabel = ",",
      defaultValue = SharedDefaults.PD_ADDRESS,
      converter = WithoutScheme.class,
      paramLabel = "HOST:PORT",
      description = "Addresses of the placement driver's members (default: ${DEFAULT-VALUE}).")
  private List<String> addresses;

  @Mixin private ClientTlsOptions tls;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  public List<String> addresses() {
    return addresses;
  }

  public ClientTlsOptions tls() {
    return tls;
  }

  /** Returns the options of a client that connects to the same cluster. */
  public ClientOptions clientOptions() {
    return ClientOptions.of(String.join(",", addresses))
        .withSecurity(tls.security())
        .withAddressMapping(tls.addressMapping().entries());
  }

  /** Returns whether {@code --pd} was given explicitly. */
  public boolean isExplicit() {
    return spec.commandLine().getParseResult().hasMatchedOption("--pd");
  }

  /** Replaces the addresses for all further requests. */
  public void use(List<String> members) {
    addresses = new ArrayList<>(members);
  }

  /** Sends a GET request to the first member that can serve it, retrying during an election. */
  public JsonNode get(String path) {
    long deadline = System.nanoTime() + ELECTION_TIMEOUT.toNanos();
    PlacementHttp.Response response = getFromAny(path);
    if (isUnavailable(response)) {
      PrintWriter err = spec.commandLine().getErr();
      err.printf(
          "The placement driver at %s is unavailable: %s; retrying for up to %d s%n",
          addresses.get(0), response.message(), ELECTION_TIMEOUT.toSeconds());
      err.flush();
    }
    while (isUnavailable(response) && System.nanoTime() - deadline < 0) {
      LockSupport.parkNanos(RETRY_DELAY.toNanos());
      response = getFromAny(path);
    }
    return parse(response);
  }

  /**
   * Waits for a leader, then sends a change exactly once. It is never retried, because a failed
   * request may still have been applied.
   *
   * @param body JSON, or null for none
   */
  public JsonNode change(String method, String path, String body) {
    get("/leader");
    try {
      return parse(PlacementHttp.change(tls, addresses.get(0), method, path, body));
    } catch (IOException failure) {
      throw new IllegalStateException(
          "The request to the placement driver at %s failed: %s. Check whether the change was applied before you repeat it."
              .formatted(addresses.get(0), tls.explain(failure)),
          failure);
    }
  }

  private PlacementHttp.Response getFromAny(String path) {
    PlacementHttp.Response response = null;
    List<String> unreachable = new ArrayList<>();
    for (int i = 0; i < addresses.size(); i++) {
      try {
        response = PlacementHttp.get(tls, addresses.get(i), path);
        Collections.swap(addresses, 0, i);
        if (!isUnavailable(response)) {
          break;
        }
      } catch (ConnectException | SocketTimeoutException noResponse) {
        unreachable.add(addresses.get(i));
      } catch (IOException failure) {
        unreachable.add(addresses.get(i) + " (" + tls.explain(failure) + ")");
      }
    }
    if (response == null) {
      throw new IllegalStateException(
          "Cannot connect to a placement driver at %s. Check that the cluster is running, or specify its address with --pd."
              .formatted(String.join(", ", unreachable)));
    }
    return response;
  }

  private static boolean isUnavailable(PlacementHttp.Response response) {
    return response.status() == HttpURLConnection.HTTP_UNAVAILABLE;
  }

  private JsonNode parse(PlacementHttp.Response response) {
    if (!response.isOk()) {
      throw new IllegalStateException(
          "The placement driver at %s returned an error: %s"
              .formatted(addresses.get(0), response.message()));
    }
    try {
      return JSON.readTree(response.body());
    } catch (JsonProcessingException malformed) {
      throw new IllegalStateException(
          "The server at %s is not a placement driver. Check the address in --pd."
              .formatted(addresses.get(0)),
          malformed);
    }
  }

  /**
   * Removes the scheme from an address, so that the URLs printed by {@code ctl member} are
   * accepted. The TLS options determine the protocol.
   */
  static final class WithoutScheme implements ITypeConverter<String> {
    @Override
    public String convert(String address) {
      return address.replaceFirst("^https?://", "");
    }
  }
}
