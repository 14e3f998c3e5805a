package io.arrowraft.cli.security;

import io.arrowraft.config.Configuration;
import io.arrowraft.config.SettingSource;
import io.arrowraft.rpc.grpc.tls.LocalCertificates;
import io.arrowraft.runtime.files.LocalFiles;
import io.arrowraft.runtime.security.Role;
import io.arrowraft.runtime.security.SecurityOptions;
import io.arrowraft.sql.config.SqlSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The optional TLS certificates of a local cluster, stored in {@code tls} in its data directory.
 */
public final class LocalTls {
  private final Optional<LocalCertificates> certificates;

  private LocalTls(Optional<LocalCertificates> certificates) {
    this.certificates = certificates;
  }

  public static LocalTls none() {
    return new LocalTls(Optional.empty());
  }

  /** Uses the certificates in the data directory, generating them if they do not exist. */
  public static LocalTls inDataDirectory(Path data) throws IOException {
    Path directory = data.resolve("tls");
    LocalFiles.createPrivateDirectories(directory);
    return new LocalTls(Optional.of(LocalCertificates.in(directory)));
  }

  /** Returns the security options for an application that reads and writes data. */
  public SecurityOptions client() {
    return certificates
        .map(generated -> generated.options(Role.CLIENT))
        .orElseGet(SecurityOptions::none);
  }

  /** Returns the TLS options for administrative commands. */
  public ClientTlsOptions administrator() {
    return ClientTlsOptions.of(
        certificates
            .map(generated -> generated.options(Role.ADMINISTRATOR))
            .orElseGet(SecurityOptions::none));
  }

  /** Returns the TLS command line arguments for each process of the cluster. */
  public List<String> arguments() {
    return certificates
        .map(
            generated ->
                List.of(
                    "--ca-path=" + generated.authority(),
                    "--cert-path=" + generated.certificate(Role.MEMBER),
                    "--key-path=" + generated.key(Role.MEMBER),
                    "--cert-member-cn=" + Role.MEMBER,
                    "--cert-administrator-cn=" + Role.ADMINISTRATOR,
                    "--cert-monitor-cn=" + Role.MONITOR))
        .orElse(List.of());
  }

  /** Returns the settings of an SQL server that offers TLS with the nodes' certificate. */
  public Configuration forSqlClients(Configuration settings) {
    return certificates
        .map(
            generated ->
                settings
                    .with(
                        SettingSource.LOCAL_CLUSTER,
                        SqlSettings.TLS_CERT_PATH,
                        generated.certificate(Role.MEMBER).toString())
                    .with(
                        SettingSource.LOCAL_CLUSTER,
                        SqlSettings.TLS_KEY_PATH,
                        generated.key(Role.MEMBER).toString()))
        .orElse(settings);
  }

  /**
   * Returns connection instructions that can be copied from the terminal, or an empty list without
   * TLS.
   */
  public List<String> instructions() {
    return certificates
        .map(
            generated ->
                List.of(
                    "tls: to run `arrowraft ctl` and `arrowraft store` as an administrator:",
                    "  export %s='%s' %s='%s' %s='%s'"
                        .formatted(
                            ClientTlsOptions.CA,
                            generated.authority(),
                            ClientTlsOptions.CERT,
                            generated.certificate(Role.ADMINISTRATOR),
                            ClientTlsOptions.KEY,
                            generated.key(Role.ADMINISTRATOR)),
                    "tls: to connect from Spark as a client:",
                    "  .option(\"ca\", \"%s\").option(\"cert\", \"%s\").option(\"key\", \"%s\")"
                        .formatted(
                            generated.authority(),
                            generated.certificate(Role.CLIENT),
                            generated.key(Role.CLIENT))))
        .orElse(List.of());
  }
}
