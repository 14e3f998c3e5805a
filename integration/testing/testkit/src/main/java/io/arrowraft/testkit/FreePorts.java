package io.arrowraft.testkit;

import java.io.IOException;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Finds TCP ports that are currently free. They are below the ephemeral range, because an outgoing
 * connection could otherwise take the port of a process that is about to start or restart.
 */
public final class FreePorts {
  private static final int RANGE_BEGIN = 10_000;
  private static final int RANGE_END = 32_000;
  private static final int ATTEMPTS_MAX = 200;

  private FreePorts() {}

  /** Returns a free port. */
  public static int one() {
    return consecutive(1)[0];
  }

  /** Returns consecutive free ports in ascending order. */
  public static int[] consecutive(int count) {
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      int first = ThreadLocalRandom.current().nextInt(RANGE_BEGIN, RANGE_END - count);
      int[] ports = IntStream.range(first, first + count).toArray();
      if (IntStream.of(ports).allMatch(FreePorts::isFree)) {
        return ports;
      }
    }
    throw new IllegalStateException("Cannot find " + count + " consecutive free ports");
  }

  private static boolean isFree(int port) {
    try (ServerSocket probe = new ServerSocket(port)) {
      return probe.isBound();
    } catch (IOException taken) {
      return false;
    }
  }
}
