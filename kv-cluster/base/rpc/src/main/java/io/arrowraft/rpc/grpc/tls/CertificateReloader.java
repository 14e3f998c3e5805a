package io.arrowraft.rpc.grpc.tls;

import io.arrowraft.runtime.security.SecurityOptions;
import io.grpc.netty.shaded.io.netty.util.concurrent.GlobalEventExecutor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds a value built from PEM files, such as a TLS context, and rebuilds it when the files change.
 * If the files are inconsistent, for example while they are being replaced, the previous value is
 * kept. Thread-safe.
 */
final class CertificateReloader<T> implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(CertificateReloader.class);
  private static final long POLL_MILLIS = 1_000;

  private final SecurityOptions options;
  private final Function<PemFiles, T> factory;
  private final Future<?> polling;
  private volatile T value;

  // The following fields are confined to the polling thread.
  private PemFiles seen;
  private String lastWarning = "";

  /**
   * Loads the files and starts polling them.
   *
   * @throws IllegalArgumentException if a file is missing or invalid; the message names the file
   */
  CertificateReloader(SecurityOptions options, Function<PemFiles, T> factory) {
    this.options = options;
    this.factory = factory;
    this.seen = PemFiles.read(options);
    this.value = factory.apply(seen);
    // Do not poll on an I/O thread, where disk access would block all connections.
    this.polling =
        GlobalEventExecutor.INSTANCE.scheduleWithFixedDelay(
            this::poll, POLL_MILLIS, POLL_MILLIS, TimeUnit.MILLISECONDS);
  }

  T get() {
    return value;
  }

  void poll() {
    try {
      PemFiles now = PemFiles.read(options);
      if (!now.equals(seen)) {
        now.requireIssuerTrustedLike(seen);
        value = factory.apply(now);
        seen = now;
        LOG.atInfo()
            .addKeyValue("certificate", options.certPath())
            .log("Reloaded the TLS certificates");
      }
      lastWarning = "";
    } catch (RuntimeException failure) {
      String why = String.valueOf(failure.getMessage());
      if (!why.equals(lastWarning)) {
        lastWarning = why;
        LOG.atWarn()
            .addKeyValue("cause", why)
            .log("Failed to reload the changed TLS certificates, keeping the previous ones");
      }
    }
  }

  @Override
  public void close() {
    polling.cancel(false);
  }
}
