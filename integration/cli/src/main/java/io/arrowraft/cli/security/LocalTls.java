package io.arrowraft.cli.security;

import io.arrowraft.rpc.grpc.tls.LocalCertificates;
import io.arrowraft.runtime.files.LocalFiles;
import io.arrowraft.runtime.security.Role;
import io.arrowraft.runtime.security.SecurityOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The certificates of a cluster on this machine, if it has any: {@code tls} beside its data. */
public final class LocalTls {
  private final Optional<LocalCertificates> certificates;

  private LocalTls(Optional<LocalCertificates> certificates) {
    this.certificates = certificates;
  }

  public static LocalTls none() {
    return new LocalTls(Optional.empty());
  }

  /** With certificates, which are made if there are none. */
  public static LocalTls beside(Path data) throws IOException {
    Path directory = data.resolve("tls");
    LocalFiles.createPrivateDirectories(directory);
    return new LocalTls(Optional.of(LocalCertificates.in(directory)));
  }

  /** Of a program that works with the cluster's data. */
  public SecurityOptions client() {
    return certificates.map(made -> made.options(Role.CLIENT)).orElseGet(SecurityOptions::none);
  }

  /** Of a command that changes what the cluster does. */
  public ClientTlsOptions administrator() {
    return ClientTlsOptions.of(
        certificates
            .map(made -> made.options(Role.ADMINISTRATOR))
            .orElseGet(SecurityOptions::none));
  }

  /** What each process of the cluster is started with, in the words of {@link ServerTlsOptions}. */
  public List<String> arguments() {
    return certificates
        .map(
            made ->
                List.of(
                    "--ca-path=" + made.authority(),
                    "--cert-path=" + made.certificate(Role.MEMBER),
                    "--key-path=" + made.key(Role.MEMBER),
                    "--cert-member-cn=" + Role.MEMBER,
                    "--cert-administrator-cn=" + Role.ADMINISTRATOR))
        .orElse(List.of());
  }

  /** How to connect, to be copied from the terminal; empty without TLS. */
  public List<String> instructions() {
    return certificates
        .map(
            made ->
                List.of(
                    "tls: for `arrowraft ctl` and `store`, as an administrator:",
                    "  export %s='%s' %s='%s' %s='%s'"
                        .formatted(
                            ClientTlsOptions.CA,
                            made.authority(),
                            ClientTlsOptions.CERT,
                            made.certificate(Role.ADMINISTRATOR),
                            ClientTlsOptions.KEY,
                            made.key(Role.ADMINISTRATOR)),
                    "tls: for Spark, as a client:",
                    "  .option(\"ca\", \"%s\").option(\"cert\", \"%s\").option(\"key\", \"%s\")"
                        .formatted(
                            made.authority(),
                            made.certificate(Role.CLIENT),
                            made.key(Role.CLIENT))))
        .orElse(List.of());
  }
}
