package io.arrowraft.cli.backup;

import io.arrowraft.backup.job.BackupTransfer;
import io.arrowraft.backup.storage.StorageAddress;
import io.arrowraft.config.Quantities;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options that select the processes that move the data of a backup or restore. */
final class BackupTransferOptions {
  @Option(
      names = "--shared",
      negatable = true,
      description =
          "Whether all stores can access the location, and write or read the files in parallel."
              + " Requires the role administrator (default: on for S3, off for a directory).")
  private Boolean shared;

  @Option(
      names = "--store-credentials",
      description = "Let the stores use their own S3 credentials instead of this command's.")
  private boolean storeCredentials;

  @Option(
      names = "--rate-limit",
      paramLabel = "SIZE",
      converter = RateConverter.class,
      description =
          "Maximum data per second, such as 50MiB, for each store or, without shared storage, for"
              + " this command (default: no limit).")
  private long bytesPerSecond;

  BackupTransfer transfer(StorageAddress location) {
    return new BackupTransfer(
        shared == null ? location.isS3() : shared, !storeCredentials, bytesPerSecond);
  }

  static final class RateConverter implements ITypeConverter<Long> {
    private static final long MIN = 16 << 10;

    @Override
    public Long convert(String argument) {
      return Quantities.parseSize(argument)
          .filter(size -> size >= MIN)
          .orElseThrow(
              () ->
                  new TypeConversionException(
                      "expected a size of at least 16KiB, such as 50MiB, but got \""
                          + argument
                          + "\""));
    }
  }
}
