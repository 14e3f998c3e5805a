package io.arrowraft.backup.storage;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Options of the connection to S3-compatible storage.
 *
 * @param endpoint the URL of the service; empty for Amazon S3
 * @param region empty for the region that the environment or the AWS profile configures
 * @param pathStyle whether the bucket is named in the path of requests instead of the host name
 * @param credentials empty for the AWS SDK's default credential chain
 */
public record S3Options(
    String endpoint, String region, boolean pathStyle, Optional<Credentials> credentials) {
  private static final Pattern ENDPOINT = Pattern.compile("https?://[^/@?#\\s]+(/[^@?#\\s]*)?");

  public static final S3Options DEFAULTS = new S3Options("", "", false, Optional.empty());

  /**
   * An access key.
   *
   * @param sessionToken empty unless the key is temporary
   */
  public record Credentials(String accessKeyId, String secretAccessKey, String sessionToken) {
    @Override
    public String toString() {
      return "Credentials[hidden]";
    }
  }

  public S3Options {
    if (!endpoint.isEmpty() && !ENDPOINT.matcher(endpoint).matches()) {
      // The URL is not repeated, because it may contain credentials.
      throw new IllegalArgumentException(
          "The S3 endpoint must have the form https://host:port or http://host:port, without"
              + " credentials or parameters.");
    }
  }
}
