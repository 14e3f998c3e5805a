package io.arrowraft.cli.process;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.function.UnaryOperator;

/**
 * The Unix domain socket through which other commands control a running {@code up}. It is in the
 * data directory, so file permissions control access. A request and its response are one line each,
 * and a response that starts with {@code error: } is an error.
 */
public final class ControlSocket implements AutoCloseable {
  private static final String NAME = "up.sock";
  private static final String ERROR_PREFIX = "error: ";

  private final ServerSocketChannel server;
  private final Path path;
  private final UnaryOperator<String> handler;

  private ControlSocket(ServerSocketChannel server, Path path, UnaryOperator<String> handler) {
    this.server = server;
    this.path = path;
    this.handler = handler;
  }

  /**
   * Opens the socket and serves requests until it is closed.
   *
   * @param handler maps a request line to its response; an exception is returned as an error
   *     response
   * @throws IOException if Unix domain sockets are unsupported or the path is too long
   */
  static ControlSocket open(Path data, UnaryOperator<String> handler) throws IOException {
    Path path = data.resolve(NAME);
    // Any existing socket file was left by a killed process. No other `up` can be running here,
    // because this cluster's nodes have locked their directories.
    Files.deleteIfExists(path);
    ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    try {
      server.bind(UnixDomainSocketAddress.of(path));
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
    } catch (IOException | UnsupportedOperationException failure) {
      server.close();
      throw failure;
    }
    ControlSocket socket = new ControlSocket(server, path, handler);
    Thread listener = new Thread(socket::listen, "control");
    listener.setDaemon(true);
    listener.start();
    return socket;
  }

  /**
   * Sends a request to the {@code up} process of a data directory and returns the response.
   *
   * @throws IllegalStateException if no such process is running or it returns an error
   */
  public static String send(Path data, String line) throws IOException {
    try (SocketChannel channel =
        SocketChannel.open(UnixDomainSocketAddress.of(data.toAbsolutePath().resolve(NAME)))) {
      channel.write(StandardCharsets.UTF_8.encode(line + "\n"));
      String response = reader(channel).readLine();
      if (response == null) {
        throw new IllegalStateException(
            "The `up` process for " + data + " exited before it responded.");
      }
      if (response.startsWith(ERROR_PREFIX)) {
        throw new IllegalStateException(response.substring(ERROR_PREFIX.length()));
      }
      return response;
    } catch (IOException unreachable) {
      throw new IllegalStateException(
          "No `up` process is running for the directory %s (%s). Specify the same --data directory as for `up`."
              .formatted(data, unreachable.getMessage()),
          unreachable);
    }
  }

  private void listen() {
    while (server.isOpen()) {
      try (SocketChannel caller = server.accept()) {
        String line = reader(caller).readLine();
        if (line != null) {
          caller.write(StandardCharsets.UTF_8.encode(response(line) + "\n"));
        }
      } catch (IOException broken) {
        // The client disconnected, or this socket was closed, which ends the loop.
        continue;
      }
    }
  }

  private String response(String line) {
    try {
      return handler.apply(line);
    } catch (RuntimeException failure) {
      return ERROR_PREFIX + String.valueOf(failure.getMessage()).replace('\n', ' ');
    }
  }

  private static BufferedReader reader(SocketChannel channel) {
    return new BufferedReader(Channels.newReader(channel, StandardCharsets.UTF_8));
  }

  @Override
  public void close() {
    try {
      server.close();
      Files.deleteIfExists(path);
    } catch (IOException ignored) {
      // The next `up` removes the leftover socket file.
      return;
    }
  }
}
