package io.arrowraft.server.flow;

import io.arrowraft.server.region.BusyCause;
import io.arrowraft.server.region.RegionErrorException;
import io.arrowraft.server.region.RegionErrors;
import java.time.Duration;

/** Decision on a write that asks to be let in. */
public sealed interface Admission {
  /** Goes on at once. */
  record Now() implements Admission {}

  /** Goes on when its turn comes. */
  record Later(Duration delay) implements Admission {}

  /**
   * Is refused.
   *
   * @param refusal one for many writes: in an overload it is the most frequent answer
   */
  record Busy(RegionErrorException refusal) implements Admission {
    static Busy of(BusyCause cause, String reason, Duration backoff) {
      return new Busy(RegionErrors.serverIsBusy(cause, reason, backoff));
    }
  }

  /** Is refused because the disk is nearly full. */
  record NoSpace(String reason) implements Admission {}

  Admission NOW = new Now();
}
