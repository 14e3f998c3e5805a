package io.arrowraft.cli.replicate;

import io.arrowraft.catalog.AsyncClient;
import io.arrowraft.cli.placement.PlacementEndpoints;
import io.arrowraft.config.TlsSettings;
import io.arrowraft.runtime.security.SecurityOptions;
import io.arrowraft.sql.SqlEngine;
import io.arrowraft.sql.config.SqlSettings;
import io.arrowraft.sql.replicate.ReplicationOptions;
import io.arrowraft.sql.replicate.source.SourceAddress;
import io.arrowraft.sql.replicate.source.SourceAddress.SslMode;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that select a source, its tables and their namespace. */
final class SourceOptions {
  @Option(
      names = "--into",
      paramLabel = "NAMESPACE",
      description = "Namespace of the replica (default: the name of the database).")
  private String namespace;

  @Option(
      names = "--include",
      split = ",",
      paramLabel = "PATTERN",
      description = "Select only these tables. A * matches any characters.")
  private List<String> include = List.of();

  @Option(
      names = "--exclude",
      split = ",",
      paramLabel = "PATTERN",
      description = "Omit these tables.")
  private List<String> exclude = List.of();

  @Option(
      names = "--threads",
      paramLabel = "N",
      defaultValue = "4",
      description = "Connections that read the source's tables (default: ${DEFAULT-VALUE}).")
  private int threads;

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description =
          "File whose first line is the password of the source's user (default: $MYSQL_PWD).")
  private Path passwordFile;

  @Option(
      names = "--ssl-mode",
      paramLabel = "MODE",
      description =
          "TLS to the source: ${COMPLETION-CANDIDATES} (default: VERIFY_CA with --ssl-ca, otherwise PREFERRED).")
  private SslMode sslMode;

  @Option(
      names = "--ssl-ca",
      paramLabel = "FILE",
      description =
          "PEM file with the CA certificates that the source's certificate is verified with.")
  private Path certificates;

  @Mixin private PlacementEndpoints pd;

  ReplicationOptions replication(String url) throws IOException {
    String password =
        passwordFile == null
            ? Objects.requireNonNullElse(System.getenv("MYSQL_PWD"), "")
            : Files.readString(passwordFile).lines().findFirst().orElse("");
    SslMode mode =
        Objects.requireNonNullElse(
            sslMode, certificates == null ? SslMode.PREFERRED : SslMode.VERIFY_CA);
    SourceAddress source =
        SourceAddress.parse(url, password, mode, Optional.ofNullable(certificates));
    return new ReplicationOptions(
        source,
        Objects.requireNonNullElse(namespace, source.database()),
        include,
        exclude,
        threads);
  }

  AsyncClient connect() {
    return AsyncClient.connect(pd.clientOptions());
  }

  /** Starts an SQL engine without a protocol, which translates the source's DDL. */
  SqlEngine startEngine() {
    SecurityOptions security = pd.tls().security();
    return SqlEngine.start(
        SqlSettings.fixed()
            .with(SqlSettings.PD_ENDPOINTS, pd.addresses())
            .with(SqlSettings.CLIENT_SHARDS, 1)
            .with(SqlSettings.CA_PATH, security.caPath())
            .with(TlsSettings.CERT_PATH, security.certPath())
            .with(TlsSettings.KEY_PATH, security.keyPath())
            .with(
                SqlSettings.ADDRESS_MAPPING,
                pd.tls().addressMapping().entries().entrySet().stream()
                    .map(pair -> pair.getKey() + "=" + pair.getValue())
                    .toList()),
        new CompositeMeterRegistry());
  }
}
