package io.arrowraft.spark.planner.options;

import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.runtime.rpc.AddressMapping;
import io.arrowraft.runtime.security.SecurityOptions;
import io.arrowraft.spark.planner.error.TikvException;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.apache.spark.SparkFiles;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * The address and TLS settings of a cluster. Serialized and sent to executors, which read the
 * certificate files locally.
 *
 * @param pdAddresses comma-separated {@code host:port} addresses of the placement drivers
 * @param ca PEM file with the trusted CA certificates; empty to disable TLS
 * @param cert PEM file with the client certificate; empty if there is none
 * @param key PEM file with the client's private key
 * @param stallSeconds how long an operation waits for an overloaded cluster without making progress
 * @param addressMapping see {@link AddressMapping#parse}
 * @param zone the zone of a process that does not have the variable {@code ARROWRAFT_ZONE}
 */
public record ClusterLocation(
    String pdAddresses,
    String ca,
    String cert,
    String key,
    long stallSeconds,
    String addressMapping,
    String zone)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  private static final long STALL_SECONDS_DEFAULT = stallSeconds(CaseInsensitiveStringMap.empty());

  public ClusterLocation(String pdAddresses, String ca, String cert, String key) {
    this(pdAddresses, ca, cert, key, STALL_SECONDS_DEFAULT, "", "");
  }

  public ClusterLocation withAddressMapping(String mapping) {
    return new ClusterLocation(pdAddresses, ca, cert, key, stallSeconds, mapping, zone);
  }

  public ClusterLocation withZone(String other) {
    return new ClusterLocation(pdAddresses, ca, cert, key, stallSeconds, addressMapping, other);
  }

  /** Returns the configured stall timeout, or its default. */
  public static long stallSeconds(CaseInsensitiveStringMap options) {
    return ConnectorOption.STALL_SECONDS.number(options);
  }

  public static ClusterLocation of(CaseInsensitiveStringMap options) {
    return new ClusterLocation(
        String.join(",", TikvReadOptions.pdAddresses(options)),
        ConnectorOption.CA.text(options),
        ConnectorOption.CERT.text(options),
        ConnectorOption.KEY.text(options),
        stallSeconds(options),
        ConnectorOption.ADDRESS_MAPPING.text(options),
        ConnectorOption.ZONE.text(options));
  }

  /** Returns whether a catalog connected to {@code other} can serve requests for this location. */
  public boolean isServedBy(ClusterLocation other) {
    boolean sameIdentity =
        ca.isEmpty() || (ca.equals(other.ca) && cert.equals(other.cert) && key.equals(other.key));
    return pdAddresses.equals(other.pdAddresses)
        && sameIdentity
        && (addressMapping.isEmpty() || addressMapping.equals(other.addressMapping))
        && (zone.isEmpty() || zone.equals(other.zone))
        && (stallSeconds == STALL_SECONDS_DEFAULT || stallSeconds == other.stallSeconds);
  }

  /** Returns a name that is unique to this location, for use in a catalog name. */
  public String name() {
    String address = pdAddresses.replaceAll("[^A-Za-z0-9]", "_");
    return ca.isEmpty()
            && addressMapping.isEmpty()
            && zone.isEmpty()
            && stallSeconds == STALL_SECONDS_DEFAULT
        ? address
        : address + "_" + Integer.toHexString(hashCode());
  }

  /** Returns the options that describe this location. */
  public Map<String, String> options() {
    Map<String, String> options = new TreeMap<>();
    options.put(ConnectorOption.PD_ADDRESSES.key(), pdAddresses);
    options.put(ConnectorOption.CA.key(), ca);
    options.put(ConnectorOption.CERT.key(), cert);
    options.put(ConnectorOption.KEY.key(), key);
    options.put(ConnectorOption.ADDRESS_MAPPING.key(), addressMapping);
    options.put(ConnectorOption.ZONE.key(), zone);
    options.put(
        ConnectorOption.STALL_SECONDS.key(),
        stallSeconds == STALL_SECONDS_DEFAULT ? "" : Long.toString(stallSeconds));
    options.values().removeIf(String::isEmpty);
    return options;
  }

  /** Returns the client options for connecting from this process. */
  public ClientOptions client() {
    ClientOptions plain;
    try {
      plain = ClientOptions.of(pdAddresses).withWaitsForBusyStores(true);
    } catch (IllegalArgumentException notAnAddress) {
      throw invalid(ConnectorOption.PD_ADDRESSES, notAnAddress);
    }
    try {
      plain = plain.withAddressMapping(AddressMapping.parse(addressMapping).entries());
    } catch (IllegalArgumentException malformed) {
      throw invalid(ConnectorOption.ADDRESS_MAPPING, malformed);
    }
    plain = plain.withZone(System.getenv().getOrDefault("ARROWRAFT_ZONE", zone));
    plain = plain.withTimeouts(plain.timeouts().withStall(Duration.ofSeconds(stallSeconds)));
    try {
      return plain.withSecurity(
          SecurityOptions.of(
              file(ConnectorOption.CA, ca),
              file(ConnectorOption.CERT, cert),
              file(ConnectorOption.KEY, key)));
    } catch (IllegalArgumentException incomplete) {
      throw invalid(cert.isEmpty() ? ConnectorOption.CERT : ConnectorOption.KEY, incomplete);
    }
  }

  private static RuntimeException invalid(ConnectorOption option, IllegalArgumentException cause) {
    return TikvException.of(
        TikvException.Code.INVALID_OPTION,
        "Invalid value for option '" + option + "': " + cause.getMessage(),
        cause);
  }

  /** Resolves a local path, or the name of a file that Spark has distributed to this machine. */
  private static String file(ConnectorOption option, String path) {
    if (path.isEmpty() || Files.exists(Path.of(path))) {
      return path;
    }
    String distributed = SparkFiles.get(path);
    if (Files.exists(Path.of(distributed))) {
      return distributed;
    }
    throw TikvException.of(
        TikvException.Code.INVALID_OPTION,
        "Invalid value for option '%s': file %s does not exist on this machine. Use a path that exists on every executor, or the name of a file passed to --files."
            .formatted(option, path));
  }
}
