package io.arrowraft.spark.options;

import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.client.options.Timeouts;
import io.arrowraft.runtime.security.SecurityOptions;
import io.arrowraft.spark.error.TikvException;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.apache.spark.SparkFiles;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * Where a cluster is, and with which certificates it is reached. Travels to executors, which read
 * the files for themselves.
 *
 * @param pdAddresses {@code host:port} of the placement drivers, with commas between
 * @param ca PEM file with the certificates of those who sign for the cluster; empty: no TLS
 * @param cert PEM file with the own certificate; empty: none
 * @param key PEM file with its key
 * @param stallSeconds how long an operation waits for an overloaded cluster without making progress
 */
public record ClusterLocation(
    String pdAddresses, String ca, String cert, String key, long stallSeconds)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  private static final long STALL_SECONDS_DEFAULT = Timeouts.defaults().stall().toSeconds();
  private static final long STALL_SECONDS_MAX = Duration.ofDays(1).toSeconds();

  public ClusterLocation(String pdAddresses, String ca, String cert, String key) {
    this(pdAddresses, ca, cert, key, STALL_SECONDS_DEFAULT);
  }

  /** The value of the option for the stall timeout, or its default. */
  public static long stallSeconds(CaseInsensitiveStringMap options) {
    return TikvReadOptions.number(
        options, TikvReadOptions.STALL_SECONDS, STALL_SECONDS_DEFAULT, 1, STALL_SECONDS_MAX);
  }

  public static ClusterLocation of(CaseInsensitiveStringMap options) {
    return new ClusterLocation(
        String.join(",", TikvReadOptions.pdAddresses(options)),
        options.getOrDefault(TikvReadOptions.CA, "").trim(),
        options.getOrDefault(TikvReadOptions.CERT, "").trim(),
        options.getOrDefault(TikvReadOptions.KEY, "").trim(),
        stallSeconds(options));
  }

  /** Whether a catalog of the other one serves whoever asks for this one. */
  public boolean isServedBy(ClusterLocation other) {
    boolean sameIdentity =
        ca.isEmpty() || (ca.equals(other.ca) && cert.equals(other.cert) && key.equals(other.key));
    return pdAddresses.equals(other.pdAddresses)
        && sameIdentity
        && (stallSeconds == STALL_SECONDS_DEFAULT || stallSeconds == other.stallSeconds);
  }

  /** Unlike that of any other place, as a part of a catalog's name. */
  public String name() {
    String address = pdAddresses.replaceAll("[^A-Za-z0-9]", "_");
    return ca.isEmpty() && stallSeconds == STALL_SECONDS_DEFAULT
        ? address
        : address + "_" + Integer.toHexString(hashCode());
  }

  /** The options that say all this. */
  public Map<String, String> options() {
    Map<String, String> options = new TreeMap<>();
    options.put(TikvReadOptions.PD_ADDRESSES, pdAddresses);
    options.put(TikvReadOptions.CA, ca);
    options.put(TikvReadOptions.CERT, cert);
    options.put(TikvReadOptions.KEY, key);
    options.put(
        TikvReadOptions.STALL_SECONDS,
        stallSeconds == STALL_SECONDS_DEFAULT ? "" : Long.toString(stallSeconds));
    options.values().removeIf(String::isEmpty);
    return options;
  }

  /** How a client in this process connects. */
  public ClientOptions client() {
    ClientOptions plain;
    try {
      plain = ClientOptions.of(pdAddresses).withWaitsForBusyStores(true);
    } catch (IllegalArgumentException notAnAddress) {
      throw invalid(TikvReadOptions.PD_ADDRESSES, notAnAddress);
    }
    plain = plain.withTimeouts(plain.timeouts().withStall(Duration.ofSeconds(stallSeconds)));
    try {
      return plain.withSecurity(
          SecurityOptions.of(
              file(TikvReadOptions.CA, ca),
              file(TikvReadOptions.CERT, cert),
              file(TikvReadOptions.KEY, key)));
    } catch (IllegalArgumentException incomplete) {
      throw invalid(cert.isEmpty() ? TikvReadOptions.CERT : TikvReadOptions.KEY, incomplete);
    }
  }

  private static RuntimeException invalid(String option, IllegalArgumentException cause) {
    return TikvException.of(
        TikvException.Code.INVALID_OPTION, "option '" + option + "': " + cause.getMessage(), cause);
  }

  /** A path of this machine, or the name of a file that Spark has brought to it. */
  private static String file(String option, String path) {
    if (path.isEmpty() || Files.exists(Path.of(path))) {
      return path;
    }
    String brought = SparkFiles.get(path);
    if (Files.exists(Path.of(brought))) {
      return brought;
    }
    throw TikvException.of(
        TikvException.Code.INVALID_OPTION,
        "option '%s': there is no file %s here; give a path that every executor has, or the name of a file given to --files"
            .formatted(option, path));
  }
}
