package io.arrowraft.rpc.grpc;

import io.arrowraft.rpc.grpc.tls.CertificateExpiry;
import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.security.SecurityOptions;
import io.arrowraft.runtime.threads.OpenResources;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.File;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Function;

/** Gauges for the clock, the disk and the certificates of a server process. */
public final class NodeGauges implements AutoCloseable {
  private final OpenResources opened = new OpenResources();
  private final MeterRegistry meters;

  /** Registers the gauges that every server has: its clock and the expiry of its certificates. */
  public NodeGauges(MeterRegistry meters, TimeSource time, SecurityOptions security) {
    this.meters = meters;
    Gauge.builder("arrowraft_clock_timestamp_seconds", () -> time.wallMillis() / 1000.0)
        .description("Current time on this server's clock, as a Unix timestamp")
        .register(meters);
    Optional<CertificateExpiry> expiry = watch(security);
    expiry("node", expiry, CertificateExpiry::chain);
    expiry("ca", expiry, CertificateExpiry::authority);
  }

  /** Adds the gauges for the file system of a data directory. */
  public void addDisk(Path directory) {
    File disk = directory.toFile();
    Gauge.builder("arrowraft_disk_capacity_bytes", disk::getTotalSpace)
        .description("Size of the file system that contains the data directory")
        .register(meters);
    Gauge.builder("arrowraft_disk_available_bytes", disk::getUsableSpace)
        .description("Free space on the file system that contains the data directory")
        .register(meters);
  }

  /** Adds the expiry of another certificate chain. The paths are empty if there is none. */
  public void addCertificate(String name, String certPath, String keyPath) {
    expiry(name, watch(SecurityOptions.of(certPath, certPath, keyPath)), CertificateExpiry::chain);
  }

  private Optional<CertificateExpiry> watch(SecurityOptions security) {
    return security.certPath().isEmpty()
        ? Optional.empty()
        : Optional.of(opened.add(new CertificateExpiry(security)));
  }

  private void expiry(
      String name, Optional<CertificateExpiry> expiry, Function<CertificateExpiry, Instant> which) {
    Gauge.builder(
            "arrowraft_tls_certificate_expiry_timestamp_seconds",
            () ->
                expiry
                    .map(which)
                    .map(time -> (double) time.getEpochSecond())
                    .orElse(Double.POSITIVE_INFINITY))
        .description("Unix timestamp at which a certificate in use expires; +Inf without TLS")
        .tag("certificate", name)
        .register(meters);
  }

  @Override
  public void close() {
    opened.close();
  }
}
