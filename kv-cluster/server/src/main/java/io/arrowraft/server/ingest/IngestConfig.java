package io.arrowraft.server.ingest;

import io.arrowraft.config.Configuration;
import io.arrowraft.runtime.SharedDefaults;
import io.arrowraft.server.raw.ApiVersion;
import io.arrowraft.server.settings.StorageSettings;
import io.arrowraft.server.settings.StoreSettings;
import io.arrowraft.server.settings.ThreadSettings;
import io.arrowraft.storage.mvcc.MvccKeys;
import java.time.Duration;

/**
 * Bounds of bulk import.
 *
 * @param threads that sort and write files
 * @param streamsMax streams that are open at a time; further ones are refused
 * @param stagedBytesMax files that wait to be ingested, in all
 * @param streamBytesMax keys and values of one stream
 * @param keyBytesMax longest key, plain
 * @param timeToLive how long a file waits
 * @param importModeMax how long import mode lasts unless it is asked for again
 * @param api how raw keys are stored
 */
public record IngestConfig(
    int threads,
    int streamsMax,
    long stagedBytesMax,
    long streamBytesMax,
    int keyBytesMax,
    Duration timeToLive,
    Duration importModeMax,
    ApiVersion api) {
  public IngestConfig {
    if (threads < 1 || streamsMax < 1 || keyBytesMax < 1) {
      throw new IllegalArgumentException(
          "threads, streamsMax and keyBytesMax must be positive: "
              + threads
              + ", "
              + streamsMax
              + ", "
              + keyBytesMax);
    }
    MvccKeys.requireStorable(keyBytesMax);
    if (streamBytesMax < 1 || stagedBytesMax < streamBytesMax) {
      throw new IllegalArgumentException(
          "streamBytesMax must be positive and not above stagedBytesMax: "
              + streamBytesMax
              + ", "
              + stagedBytesMax);
    }
    if (timeToLive.isNegative() || timeToLive.isZero() || importModeMax.isNegative()) {
      throw new IllegalArgumentException(
          "timeToLive must be positive and importModeMax not negative: "
              + timeToLive
              + ", "
              + importModeMax);
    }
  }

  /** Returns the defaults, which do not depend on the machine. */
  public static IngestConfig defaults() {
    return from(StoreSettings.fixed());
  }

  public static IngestConfig from(Configuration settings) {
    return new IngestConfig(
        settings.get(ThreadSettings.IMPORT_THREADS),
        64,
        settings.get(StorageSettings.IMPORT_STAGED_BYTES),
        512L << 20,
        SharedDefaults.KEY_BYTES_MAX,
        settings.get(StorageSettings.IMPORT_FILE_TTL),
        Duration.ofMinutes(10),
        ApiVersion.of(settings.get(StorageSettings.API_VERSION)));
  }

  /** The same with other bounds of bytes. */
  public IngestConfig withBytes(long staged, long stream) {
    return new IngestConfig(
        threads, streamsMax, staged, stream, keyBytesMax, timeToLive, importModeMax, api);
  }

  /** The same for a cluster that speaks another API version. */
  public IngestConfig withApi(ApiVersion other) {
    return new IngestConfig(
        threads,
        streamsMax,
        stagedBytesMax,
        streamBytesMax,
        keyBytesMax,
        timeToLive,
        importModeMax,
        other);
  }
}
