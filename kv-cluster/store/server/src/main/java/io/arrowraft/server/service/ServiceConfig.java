package io.arrowraft.server.service;

import io.arrowraft.config.Configuration;
import io.arrowraft.runtime.Durations;
import io.arrowraft.runtime.SharedDefaults;
import io.arrowraft.server.columnar.ColumnarConfig;
import io.arrowraft.server.coprocessor.CoprocessorConfig;
import io.arrowraft.server.lockwait.LockWaitLimits;
import io.arrowraft.server.raw.ApiVersion;
import io.arrowraft.server.settings.ServerSettings;
import io.arrowraft.server.settings.StorageSettings;
import io.arrowraft.server.settings.StoreSettings;
import io.arrowraft.server.settings.ThreadSettings;
import io.arrowraft.server.txn.SchedulerLimits;
import io.arrowraft.storage.mvcc.MvccKeys;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.Objects;

/**
 * Limits and settings for the services that a store provides to clients.
 *
 * @param keyBytesMax maximum length of an unencoded key
 * @param responseBytesMax maximum size of the keys and values in one response
 * @param requestTimeoutDefault timeout for calls without a deadline
 * @param readThreads number of read worker threads
 * @param readQueueMax maximum number of reads waiting for a worker
 * @param writeThreads number of threads that evaluate write commands against their snapshots
 * @param scheduler limits on pending writes
 * @param lockWaits limits on lock waits
 * @param coprocessor coprocessor settings
 * @param columnar columnar tier settings
 * @param slowRequest requests that take longer than this are logged
 * @param maxTsDrift how far a request's timestamp may be ahead of the placement driver's
 * @param api the cluster's API version
 */
@RecordBuilder
public record ServiceConfig(
    int keyBytesMax,
    long responseBytesMax,
    Duration requestTimeoutDefault,
    int readThreads,
    int readQueueMax,
    int writeThreads,
    SchedulerLimits scheduler,
    LockWaitLimits lockWaits,
    CoprocessorConfig coprocessor,
    ColumnarConfig columnar,
    Duration slowRequest,
    Duration maxTsDrift,
    ApiVersion api)
    implements ServiceConfigBuilder.With {
  public ServiceConfig {
    Objects.requireNonNull(api, "api");
    Objects.requireNonNull(requestTimeoutDefault, "requestTimeoutDefault");
    Objects.requireNonNull(scheduler, "scheduler");
    Objects.requireNonNull(lockWaits, "lockWaits");
    Objects.requireNonNull(coprocessor, "coprocessor");
    Objects.requireNonNull(columnar, "columnar");
    if (slowRequest.isNegative() || slowRequest.isZero()) {
      throw new IllegalArgumentException(
          "slowRequest must be positive: " + Durations.format(slowRequest));
    }
    if (keyBytesMax < 1 || responseBytesMax < 1 || readQueueMax < 1) {
      throw new IllegalArgumentException(
          "Limits must be positive: keyBytesMax="
              + keyBytesMax
              + ", responseBytesMax="
              + responseBytesMax
              + ", readQueueMax="
              + readQueueMax);
    }
    MvccKeys.requireStorable(keyBytesMax);
    if (readThreads < 1 || writeThreads < 1) {
      throw new IllegalArgumentException(
          "Thread counts must be positive: readThreads="
              + readThreads
              + ", writeThreads="
              + writeThreads);
    }
    if (requestTimeoutDefault.isNegative() || requestTimeoutDefault.isZero()) {
      throw new IllegalArgumentException(
          "requestTimeoutDefault must be positive: " + Durations.format(requestTimeoutDefault));
    }
  }

  /**
   * Creates a configuration with the default columnar settings, the default slow log threshold (1
   * s) and API V1.
   */
  public ServiceConfig(
      int keyBytesMax,
      long responseBytesMax,
      Duration requestTimeoutDefault,
      int readThreads,
      int readQueueMax,
      int writeThreads,
      SchedulerLimits scheduler,
      LockWaitLimits lockWaits,
      CoprocessorConfig coprocessor) {
    this(
        keyBytesMax,
        responseBytesMax,
        requestTimeoutDefault,
        readThreads,
        readQueueMax,
        writeThreads,
        scheduler,
        lockWaits,
        coprocessor,
        ColumnarConfig.defaults(),
        StoreSettings.fixed().get(ServerSettings.SLOW_LOG_THRESHOLD),
        StoreSettings.fixed().get(ServerSettings.MAX_TS_DRIFT),
        ApiVersion.V1);
  }

  /** Returns the defaults, which do not depend on the machine. */
  public static ServiceConfig defaults() {
    return from(StoreSettings.fixed());
  }

  public static ServiceConfig from(Configuration settings) {
    return new ServiceConfig(
        SharedDefaults.KEY_BYTES_MAX,
        60L << 20,
        settings.get(ServerSettings.REQUEST_TIMEOUT),
        settings.get(ThreadSettings.READ_THREADS),
        settings.get(ThreadSettings.READ_QUEUE),
        settings.get(ThreadSettings.WRITE_THREADS),
        SchedulerLimits.from(settings),
        LockWaitLimits.from(settings),
        CoprocessorConfig.from(settings),
        ColumnarConfig.from(settings),
        settings.get(ServerSettings.SLOW_LOG_THRESHOLD),
        settings.get(ServerSettings.MAX_TS_DRIFT),
        ApiVersion.of(settings.get(StorageSettings.API_VERSION)));
  }
}
