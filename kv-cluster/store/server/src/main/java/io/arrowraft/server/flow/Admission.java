package io.arrowraft.server.flow;

import io.arrowraft.server.region.BusyCause;
import io.arrowraft.server.region.RegionErrorException;
import io.arrowraft.server.region.RegionErrors;
import java.time.Duration;

/** The admission control decision for a write. */
public sealed interface Admission {
  /** The write proceeds immediately. */
  record Now() implements Admission {}

  /** The write proceeds after a delay. */
  record Later(Duration delay) implements Admission {}

  /**
   * The write is rejected.
   *
   * @param error the error, which may be shared by many writes because it is the most frequent
   *     response under overload
   */
  record Busy(RegionErrorException error) implements Admission {
    static Busy of(BusyCause cause, String reason, Duration backoff) {
      return new Busy(RegionErrors.serverIsBusy(cause, reason, backoff));
    }
  }

  Admission NOW = new Now();
}
