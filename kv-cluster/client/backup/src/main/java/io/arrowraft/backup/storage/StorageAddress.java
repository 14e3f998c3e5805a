package io.arrowraft.backup.storage;

import io.arrowraft.keys.Bytes;
import io.arrowraft.runtime.files.LocalFiles;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Everything that a process needs to open a storage. Contains secrets, which {@link #toString}
 * omits.
 *
 * @param location a directory, or {@code s3://bucket/prefix}
 * @param s3 the connection options; unused for a directory
 * @param dataKey the key of an encrypted storage, as unwrapped by {@link StorageEncryption}
 */
public record StorageAddress(String location, S3Options s3, Optional<Bytes> dataKey) {
  static final String S3_SCHEME = "s3://";
  private static final Pattern S3_URL = Pattern.compile("s3://[\\w.-]+(/[^/?#]+)*");

  /**
   * Validates the location.
   *
   * @throws IllegalArgumentException if it is neither a local path nor an S3 URL
   */
  public StorageAddress {
    location = location.replaceFirst("(?<=[^/])/+$", "");
    if (location.startsWith(S3_SCHEME)) {
      if (!S3_URL.matcher(location).matches()) {
        // The URL is not repeated, because it may contain credentials.
        throw new IllegalArgumentException(
            "An S3 location must have the form s3://bucket/prefix, without credentials or"
                + " parameters. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY in the environment"
                + " instead.");
      }
    } else if (location.isEmpty() || LocalFiles.looksLikeUrl(Path.of(location))) {
      throw new IllegalArgumentException(
          "The backup location '"
              + location.replaceFirst(":.*", ":...")
              + "' is not supported. Specify a directory on a local or mounted file system, or"
              + " s3://bucket/prefix.");
    }
  }

  /** Returns the address of an unencrypted directory. */
  public static StorageAddress of(Path directory) {
    return of(directory.toString(), S3Options.DEFAULTS);
  }

  /** Returns the address of an unencrypted directory or bucket. */
  public static StorageAddress of(String location, S3Options s3) {
    return new StorageAddress(location, s3, Optional.empty());
  }

  public boolean isS3() {
    return location.startsWith(S3_SCHEME);
  }

  /** Returns the location in a form that does not depend on the working directory. */
  public String absoluteLocation() {
    return isS3() ? location : Path.of(location).toAbsolutePath().normalize().toString();
  }

  /** Opens the storage without accessing it. The caller closes it. */
  public BackupStorage open() {
    StorageAddress plain = of(location, s3);
    BackupStorage storage = isS3() ? new S3Storage(plain) : new DirectoryStorage(plain);
    return dataKey.isPresent() ? new EncryptedStorage(storage, dataKey.get()) : storage;
  }

  String describe(String name) {
    return name.isEmpty() ? location : location + "/" + name;
  }

  /** Rejects a name that could refer to a file outside the storage. */
  static String requireRelative(String name) {
    for (String segment : name.split("/", -1)) {
      if (segment.isEmpty() || segment.equals(".") || segment.equals("..")) {
        throw new IllegalArgumentException(
            "'" + name + "' is not the name of a file inside the backup location.");
      }
    }
    return name;
  }

  @Override
  public String toString() {
    return location;
  }
}
