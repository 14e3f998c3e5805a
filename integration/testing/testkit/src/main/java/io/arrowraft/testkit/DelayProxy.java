package io.arrowraft.testkit;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A TCP proxy that delays the bytes sent to a server, preserving their order, and forwards
 * responses immediately. It listens on the server's port at a different loopback address.
 */
public final class DelayProxy implements AutoCloseable {
  private static final int PIECE_BYTES = 64 << 10;

  /** Queue capacity per connection. When it is full, the sender blocks. */
  private static final int PIECES_MAX = 4_096;

  private final ServerSocket listener;
  private final InetSocketAddress server;
  private final SplittableRandom random;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final List<Socket> sockets = new ArrayList<>();
  private volatile int minMillis;
  private volatile int maxMillis;

  /**
   * A chunk of bytes for the server.
   *
   * @param dueNanos when to forward it
   */
  private record Piece(byte[] bytes, long dueNanos) {}

  private DelayProxy(ServerSocket listener, InetSocketAddress server, long seed) {
    this.listener = listener;
    this.server = server;
    this.random = new SplittableRandom(seed);
  }

  /**
   * Starts the proxy with no delay.
   *
   * @param host the address to listen on; the server is at 127.0.0.1
   */
  public static DelayProxy start(String host, int port, long seed) throws IOException {
    return start(new ServerSocket(port, 128, InetAddress.getByName(host)), port, seed);
  }

  /** Starts a proxy without delay on a free loopback port, for the server at {@code port}. */
  public static DelayProxy forward(int port) throws IOException {
    return start(new ServerSocket(0, 128, InetAddress.getByName("127.0.0.1")), port, 0);
  }

  public int port() {
    return listener.getLocalPort();
  }

  private static DelayProxy start(ServerSocket listener, int port, long seed) {
    DelayProxy proxy = new DelayProxy(listener, new InetSocketAddress("127.0.0.1", port), seed);
    proxy.inBackground("accept", proxy::accept);
    return proxy;
  }

  /**
   * Delays each subsequent chunk by a random number of milliseconds in this range, without
   * reordering.
   */
  public void delay(int min, int max) {
    minMillis = min;
    maxMillis = max;
  }

  private void accept() {
    try {
      while (closed.getCount() > 0) {
        connect(listener.accept());
      }
    } catch (IOException ended) {
      close();
    }
  }

  private void connect(Socket caller) throws IOException {
    Socket callee = new Socket();
    track(caller, callee);
    try {
      callee.connect(server);
    } catch (IOException refused) {
      caller.close();
      return;
    }
    caller.setTcpNoDelay(true);
    callee.setTcpNoDelay(true);
    BlockingQueue<Piece> late = new LinkedBlockingQueue<>(PIECES_MAX);
    inBackground("read", () -> guarded(caller, callee, () -> read(caller, late)));
    inBackground("write", () -> guarded(caller, callee, () -> write(late, callee)));
    inBackground(
        "back",
        () ->
            guarded(
                caller,
                callee,
                () -> callee.getInputStream().transferTo(caller.getOutputStream())));
  }

  private void read(Socket caller, BlockingQueue<Piece> late)
      throws IOException, InterruptedException {
    InputStream in = caller.getInputStream();
    byte[] buffer = new byte[PIECE_BYTES];
    long due = System.nanoTime();
    int count;
    while ((count = in.read(buffer)) >= 0) {
      due = Math.max(due, System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(nextMillis()));
      late.put(new Piece(Arrays.copyOf(buffer, count), due));
    }
  }

  private void write(BlockingQueue<Piece> late, Socket callee)
      throws IOException, InterruptedException {
    OutputStream out = callee.getOutputStream();
    while (!callee.isClosed()) {
      Piece next = late.poll(1, TimeUnit.SECONDS);
      if (next == null) {
        continue;
      }
      if (closed.await(next.dueNanos() - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        return;
      }
      out.write(next.bytes());
      out.flush();
    }
  }

  private synchronized int nextMillis() {
    return maxMillis == 0 ? 0 : random.nextInt(minMillis, maxMillis + 1);
  }

  private interface Work {
    void run() throws IOException, InterruptedException;
  }

  /** Runs one direction of a connection and closes both sockets when it ends. */
  private static void guarded(Socket one, Socket other, Work work) {
    try (one;
        other) {
      work.run();
    } catch (IOException broken) {
      // The peer disconnected or the proxy was closed. The proxy's client sees a closed connection.
      return;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private void inBackground(String name, Runnable work) {
    Thread thread = new Thread(work, "delay-" + name);
    thread.setDaemon(true);
    thread.start();
  }

  private void track(Socket... some) {
    synchronized (sockets) {
      sockets.removeIf(Socket::isClosed);
      sockets.addAll(List.of(some));
    }
  }

  @Override
  public void close() {
    closed.countDown();
    try {
      listener.close();
      synchronized (sockets) {
        for (Socket socket : sockets) {
          socket.close();
        }
      }
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }
}
