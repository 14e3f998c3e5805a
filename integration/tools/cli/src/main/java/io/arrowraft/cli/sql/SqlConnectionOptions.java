package io.arrowraft.cli.sql;

import io.arrowraft.runtime.SharedDefaults;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options of a command that connects to an SQL server. */
public final class SqlConnectionOptions {
  private static final String PASSWORD = "ARROWRAFT_PASSWORD";

  @Option(
      names = "--host",
      paramLabel = "HOST",
      description = "Host of the SQL server (default: ${DEFAULT-VALUE}).")
  private String host = SharedDefaults.HOST;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "Flight SQL port of the SQL server (default: ${DEFAULT-VALUE}).")
  private int port = 4001;

  @Option(
      names = {"-u", "--user"},
      paramLabel = "NAME",
      description = "User to log in as (default: ${DEFAULT-VALUE}).")
  private String user = "root";

  @Option(
      names = {"-p", "--password"},
      description = "Prompt for the password. By default, $" + PASSWORD + " is used if it is set.")
  private boolean promptForPassword;

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description = "File whose first line is the password.")
  private Path passwordFile;

  @Option(
      names = {"-D", "--database"},
      paramLabel = "NAME",
      description = "Namespace for the tables whose names are not qualified.")
  private String database;

  @Option(
      names = "--tls",
      description = "Use TLS, and verify the server's certificate with the system's CAs.")
  private boolean tls;

  @Option(
      names = "--tls-ca",
      paramLabel = "FILE",
      description = "Use TLS, and verify the server's certificate with the CAs in this PEM file.")
  private Path trustedCertificates;

  /**
   * Connects and logs in.
   *
   * @throws SqlFailure if the server is unreachable, or rejects the user or the database
   */
  public SqlConnection connect() throws IOException {
    SqlConnection.Server server =
        new SqlConnection.Server(
            host,
            port,
            tls || trustedCertificates != null,
            Optional.ofNullable(trustedCertificates));
    return SqlConnection.open(server, user, password(), Optional.ofNullable(database));
  }

  private String password() throws IOException {
    if (passwordFile != null) {
      return Files.readString(passwordFile).lines().findFirst().orElse("");
    }
    if (!promptForPassword) {
      return Objects.requireNonNullElse(System.getenv(PASSWORD), "");
    }
    Console console = System.console();
    char[] typed = console == null ? null : console.readPassword("Password for %s: ", user);
    if (typed == null) {
      throw new IllegalArgumentException(
          "Cannot prompt for the password without a terminal. Use --password-file or set "
              + PASSWORD
              + ".");
    }
    return new String(typed);
  }
}
