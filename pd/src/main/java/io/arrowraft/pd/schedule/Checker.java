package io.arrowraft.pd.schedule;

import io.arrowraft.pd.operator.Operator;
import io.arrowraft.pd.region.RegionInfo;
import java.util.List;

/** Checks a region for problems and proposes operators to fix them. */
public interface Checker {
  /** Returns the checker's name, such as {@code merge}. */
  String name();

  /**
   * Checks a region that is available for scheduling.
   *
   * @return the operators to run; a merge consists of two that must start together
   */
  List<Operator> check(ClusterView view, RegionInfo region);
}
