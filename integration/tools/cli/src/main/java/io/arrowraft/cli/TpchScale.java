package io.arrowraft.cli;

import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** The range of TPC-H scale factors that is supported on one machine. */
final class TpchScale {
  private static final double MIN = 0.001;
  private static final double MAX = 10;

  private TpchScale() {}

  /** Rejects a scale factor outside the range, with an error that names the option. */
  static void require(CommandLine command, String option, double scale) {
    if (!(scale >= MIN && scale <= MAX)) {
      throw new ParameterException(
          command, "%s must be between %s and %.0f, but is %s.".formatted(option, MIN, MAX, scale));
    }
  }
}
