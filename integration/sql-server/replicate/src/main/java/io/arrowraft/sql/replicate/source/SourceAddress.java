package io.arrowraft.sql.replicate.source;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A database of a MySQL or MariaDB server, and how to connect to it.
 *
 * @param certificates a PEM file with the trusted authorities; empty for those of the JVM
 */
public record SourceAddress(
    String host,
    int port,
    String database,
    String user,
    String password,
    SslMode sslMode,
    Optional<Path> certificates) {
  private static final int DEFAULT_PORT = 3306;
  private static final Pattern URL =
      Pattern.compile(
          "(?:mysql|mariadb)://([^:@/]+)@(\\[[0-9a-fA-F:]+]|[\\w.-]+)(?::(\\d{1,5}))?/([^/?@]+)");

  /** The values of the {@code mysql} client's option {@code --ssl-mode}. */
  public enum SslMode {
    DISABLED,
    PREFERRED,
    REQUIRED,
    VERIFY_CA,
    VERIFY_IDENTITY
  }

  /** Parses {@code mysql://USER@HOST[:PORT]/DATABASE}. */
  public static SourceAddress parse(
      String url, String password, SslMode sslMode, Optional<Path> certificates) {
    Matcher parts = URL.matcher(url);
    if (!parts.matches()) {
      // The text is not shown, because it may contain a password.
      throw new ReplicationException(
          "The source must have the form mysql://USER@HOST[:PORT]/DATABASE. Pass the password with --password-file or in MYSQL_PWD.");
    }
    return new SourceAddress(
        parts.group(2),
        parts.group(3) == null ? DEFAULT_PORT : Integer.parseInt(parts.group(3)),
        decode(parts.group(4)),
        decode(parts.group(1)),
        password,
        sslMode,
        certificates);
  }

  private static String decode(String part) {
    return URLDecoder.decode(part.replace("+", "%2B"), StandardCharsets.UTF_8);
  }

  /** Returns the URL, without the password. */
  @Override
  public String toString() {
    return "mysql://" + user + "@" + host + ":" + port + "/" + database;
  }
}
