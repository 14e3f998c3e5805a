package io.arrowraft.sql.parser.tree.query;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A window, such as {@code (PARTITION BY city ORDER BY day ROWS 6 PRECEDING)}.
 *
 * @param base the name of the window that it extends, as in {@code OVER w} or {@code OVER (w ORDER
 *     BY day)}
 */
public record WindowSpecification(
    @Nullable String base, List<Expr> partitionBy, List<SortItem> orderBy, @Nullable Frame frame) {
  public WindowSpecification {
    partitionBy = List.copyOf(partitionBy);
    orderBy = List.copyOf(orderBy);
  }

  /** {@code unit BETWEEN start AND end}. Without {@code BETWEEN}, the end is the current row. */
  public record Frame(FrameUnit unit, Bound start, Bound end) {
    /** Returns whether a bound has a distance, as in {@code 3 PRECEDING}. */
    public boolean hasDistance() {
      return start.distance() != null || end.distance() != null;
    }
  }

  /** Whether a distance is a number of rows or a difference of sort keys. */
  public enum FrameUnit {
    ROWS,
    RANGE
  }

  /**
   * An end of a frame.
   *
   * @param distance present exactly for {@link BoundKind#PRECEDING} and {@link BoundKind#FOLLOWING}
   */
  public record Bound(BoundKind kind, @Nullable Expr distance) {
    public static final Bound CURRENT_ROW = new Bound(BoundKind.CURRENT_ROW, null);
  }

  /** The keywords of a bound. */
  public enum BoundKind {
    UNBOUNDED_PRECEDING,
    PRECEDING,
    CURRENT_ROW,
    FOLLOWING,
    UNBOUNDED_FOLLOWING
  }
}
