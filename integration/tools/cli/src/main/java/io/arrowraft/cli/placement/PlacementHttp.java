package io.arrowraft.cli.placement;

import io.arrowraft.cli.security.ClientTlsOptions;
import io.arrowraft.dashboard.page.PageRoute;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * Sends single HTTP requests to the placement driver. Paths are relative to {@code /pd/api/v1},
 * except those of the dashboard.
 */
public final class PlacementHttp {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);
  private static final String PATH = "/pd/api/v1";

  /**
   * An HTTP response.
   *
   * @param body the response body; empty if there is none
   */
  public record Response(int status, String body) {
    public boolean isOk() {
      return status == HttpURLConnection.HTTP_OK;
    }

    /** Returns a human-readable message: the body, or the status code if the body is empty. */
    public String message() {
      String text = body.strip();
      return text.isEmpty() ? "HTTP status " + status : text;
    }
  }

  private PlacementHttp() {}

  /** Sends a GET request. */
  public static Response get(ClientTlsOptions tls, String address, String path) throws IOException {
    return send(open(tls, address, path), "GET", null);
  }

  /**
   * Sends a change request. It is not retried, even if the connection breaks before the response
   * arrives.
   *
   * @param body the JSON body, or null for none
   */
  public static Response change(
      ClientTlsOptions tls, String address, String method, String path, String body)
      throws IOException {
    return send(open(tls, address, path), method, body);
  }

  /**
   * Sends one request to any server of the cluster.
   *
   * @param body null for none
   */
  public static Response send(HttpURLConnection connection, String method, String body)
      throws IOException {
    connection.setRequestMethod(method);
    connection.setConnectTimeout((int) CONNECT_TIMEOUT.toMillis());
    connection.setReadTimeout((int) READ_TIMEOUT.toMillis());
    connection.setUseCaches(false);
    if (method.equals("GET")) {
      return readResponse(connection);
    }
    byte[] bytes = body == null ? new byte[0] : body.getBytes(StandardCharsets.UTF_8);
    connection.setDoOutput(true);
    // Streaming mode prevents the JDK from silently resending the request.
    connection.setFixedLengthStreamingMode(bytes.length);
    try (OutputStream out = connect(connection).getOutputStream()) {
      out.write(bytes);
    }
    return readResponse(connection);
  }

  private static HttpURLConnection open(ClientTlsOptions tls, String address, String path)
      throws IOException {
    tls.addressMapping(); // Throws if it is malformed, which must not be attributed to --pd.
    try {
      return tls.http(address, path.startsWith(PageRoute.ROOT) ? path : PATH + path);
    } catch (IllegalArgumentException invalid) {
      throw new IllegalArgumentException(
          "--pd must be host:port, such as 127.0.0.1:2379, but is '" + address + "'.", invalid);
    }
  }

  private static HttpURLConnection connect(HttpURLConnection connection) throws IOException {
    try {
      connection.connect();
      return connection;
    } catch (UnknownHostException unknown) {
      ConnectException unreachable = new ConnectException("unknown host " + unknown.getMessage());
      unreachable.initCause(unknown);
      throw unreachable;
    } catch (SocketTimeoutException timeout) {
      ConnectException unreachable = new ConnectException(timeout.getMessage());
      unreachable.initCause(timeout);
      throw unreachable;
    }
  }

  private static Response readResponse(HttpURLConnection connection) throws IOException {
    int status = connect(connection).getResponseCode();
    try (InputStream body =
        status < HttpURLConnection.HTTP_BAD_REQUEST
            ? connection.getInputStream()
            : connection.getErrorStream()) {
      String text = body == null ? "" : new String(body.readAllBytes(), StandardCharsets.UTF_8);
      return new Response(status, text);
    }
  }
}
