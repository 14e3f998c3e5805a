package io.arrowraft.server.ingest;

import io.arrowraft.config.Configuration;
import io.arrowraft.runtime.Durations;
import io.arrowraft.runtime.SharedDefaults;
import io.arrowraft.server.raw.ApiVersion;
import io.arrowraft.server.settings.StorageSettings;
import io.arrowraft.server.settings.StoreSettings;
import io.arrowraft.server.settings.ThreadSettings;
import io.arrowraft.storage.mvcc.MvccKeys;
import java.time.Duration;

/**
 * Limits of bulk import.
 *
 * @param threads number of threads that sort and write files
 * @param streamsMax maximum number of concurrent streams; further streams are rejected
 * @param stagedBytesMax maximum total size of the files waiting to be ingested
 * @param streamBytesMax maximum size of the keys and values in one stream
 * @param keyBytesMax maximum length of an unencoded key
 * @param timeToLive how long a staged file is kept
 * @param importModeMax how long import mode lasts unless it is renewed
 * @param api the API version, which determines how raw keys are stored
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
              + Durations.format(timeToLive)
              + ", "
              + Durations.format(importModeMax));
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

  /** Returns a copy with different size limits. */
  public IngestConfig withBytes(long staged, long stream) {
    return new IngestConfig(
        threads, streamsMax, staged, stream, keyBytesMax, timeToLive, importModeMax, api);
  }

  /** Returns a copy with a different API version. */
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
