package io.arrowraft.cli.process;

import io.arrowraft.runtime.security.AuditLog;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.config.Configurator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The lifecycle of a server process after its node has started: reports readiness, waits for a stop
 * condition, and shuts down.
 */
public final class ServingProcess {
  private static final Logger LOG = LoggerFactory.getLogger(ServingProcess.class);

  private ServingProcess() {}

  /** Halts the process immediately, because a node must not keep running after a fatal error. */
  public static void onFault(String component, Throwable cause) {
    LOG.atError()
        .addKeyValue("component", component)
        .setCause(cause)
        .log("Stopping after a fatal error");
    FatalExit exit = FatalExit.of(component, cause);
    System.err.println("arrowraft: " + exit.text());
    org.apache.logging.log4j.LogManager.shutdown();
    Runtime.getRuntime().halt(exit.code());
  }

  /** Sets the log level of this process, such as {@code debug} or {@code info}. */
  public static void setLogLevel(String level) {
    Configurator.setRootLevel(Level.toLevel(level, Level.INFO));
  }

  /** Discards the audit log of this process, which would otherwise go to standard error. */
  public static void discardAuditLog() {
    Configurator.setLevel(AuditLog.LOGGER, Level.OFF);
  }

  /**
   * Serves until a signal arrives or, optionally, until standard input is closed.
   *
   * @param node closed before this process exits
   * @param parentEnded completed by this method when standard input is closed; if empty, standard
   *     input is not watched
   * @param end completes when the node has finished; the node is then closed and the process exits
   *     with the given code and message
   */
  static int serve(
      AutoCloseable node,
      PrintWriter out,
      Optional<CompletableFuture<Void>> parentEnded,
      CompletableFuture<FatalExit> end)
      throws InterruptedException {
    CountDownLatch stop = new CountDownLatch(1);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> closeAndHalt(node, end), "stop"));
    end.thenRun(stop::countDown);
    parentEnded.ifPresent(
        ended -> {
          ended.thenRun(stop::countDown);
          Thread watcher = new Thread(() -> awaitEndOfInput(ended), "parent-watch");
          watcher.setDaemon(true);
          watcher.start();
        });
    out.println(ServerProcess.READY);
    out.flush();
    stop.await();
    return 0;
  }

  private static void closeAndHalt(AutoCloseable node, CompletableFuture<FatalExit> end) {
    FatalExit exit = end.getNow(new FatalExit(0, ""));
    int code = exit.code();
    if (!exit.text().isEmpty()) {
      System.err.println("arrowraft: " + exit.text());
    }
    try {
      node.close();
      LOG.info("stopped");
    } catch (Exception failure) {
      LOG.error("Failed to stop cleanly", failure);
      code = code == 0 ? 1 : code;
    }
    org.apache.logging.log4j.LogManager.shutdown();
    Runtime.getRuntime().halt(code);
  }

  private static void awaitEndOfInput(CompletableFuture<Void> ended) {
    try (InputStream input = System.in) {
      while (input.read() >= 0) {
        // Discard the input. Only the end of the stream matters.
        continue;
      }
    } catch (IOException broken) {
      LOG.atInfo()
          .addKeyValue("cause", broken.toString())
          .log("Failed to read standard input; stopping");
    }
    ended.complete(null);
  }
}
