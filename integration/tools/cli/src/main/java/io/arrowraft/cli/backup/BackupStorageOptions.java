package io.arrowraft.cli.backup;

import io.arrowraft.backup.storage.BackupStorage;
import io.arrowraft.backup.storage.S3Options;
import io.arrowraft.backup.storage.StorageAddress;
import io.arrowraft.backup.storage.StorageEncryption;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options with which a command opens a backup location: a directory or an S3 URL. */
final class BackupStorageOptions {
  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description = "File with the master key of encrypted backups, as 64 hexadecimal digits.")
  private Path keyFile;

  @Option(
      names = "--s3-endpoint",
      paramLabel = "URL",
      description = "URL of an S3-compatible service (default: Amazon S3).")
  private String endpoint = "";

  @Option(
      names = "--s3-region",
      paramLabel = "REGION",
      description = "Region of the bucket (default: $AWS_REGION, the AWS profile, or us-east-1).")
  private String region = "";

  @Option(
      names = "--s3-path-style",
      description =
          "Name the bucket in the path of requests instead of the host name, as most self-hosted"
              + " services require.")
  private boolean pathStyle;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  /** Opens a location without modifying it. The caller closes the result. */
  BackupStorage openForReading(String location) throws IOException {
    return StorageEncryption.openForReading(address(location), Optional.ofNullable(keyFile));
  }

  /** Opens a location, and sets up encryption if it is empty. The caller closes the result. */
  BackupStorage openForWriting(String location) throws IOException {
    return StorageEncryption.openForWriting(address(location), Optional.ofNullable(keyFile));
  }

  /** Validates a location and the options without accessing it. */
  StorageAddress address(String location) {
    try {
      return StorageAddress.of(
          location, new S3Options(endpoint, region, pathStyle, Optional.empty()));
    } catch (IllegalArgumentException invalid) {
      throw new ParameterException(spec.commandLine(), invalid.getMessage(), invalid);
    }
  }
}
