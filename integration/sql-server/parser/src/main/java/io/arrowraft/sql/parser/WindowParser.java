package io.arrowraft.sql.parser;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.parser.tree.query.SortItem;
import io.arrowraft.sql.parser.tree.query.WindowSpecification;
import io.arrowraft.sql.parser.tree.query.WindowSpecification.Bound;
import io.arrowraft.sql.parser.tree.query.WindowSpecification.BoundKind;
import io.arrowraft.sql.parser.tree.query.WindowSpecification.Frame;
import io.arrowraft.sql.parser.tree.query.WindowSpecification.FrameUnit;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Parses the windows of {@code OVER} and of the {@code WINDOW} clause. */
final class WindowParser {
  private final TokenCursor in;
  private final ExpressionParser values;
  private final TrailingClausesParser trailing;

  WindowParser(TokenCursor in, ExpressionParser values, TrailingClausesParser trailing) {
    this.in = in;
    this.values = values;
    this.trailing = trailing;
  }

  /** Parses an optional {@code WINDOW a AS (...), b AS (...)}. */
  Map<String, WindowSpecification> definitions() {
    Map<String, WindowSpecification> windows = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (boolean more = in.accept("WINDOW"); more; more = in.accept(",")) {
      String name = Keywords.name(in);
      in.expect("AS");
      if (windows.put(name, specification()) != null) {
        throw SqlError.INVALID_WINDOW.exception("Window '%s' is defined twice.", name);
      }
    }
    return Collections.unmodifiableMap(windows);
  }

  /** Parses the name of a window, or a definition in parentheses. */
  WindowSpecification specification() {
    if (!in.accept("(")) {
      return new WindowSpecification(Keywords.name(in), List.of(), List.of(), /* frame= */ null);
    }
    String base = Keywords.isName(in.peek()) ? in.identifier() : null;
    List<Expr> partitionBy = in.accept("PARTITION", "BY") ? values.expressions() : List.of();
    List<SortItem> orderBy = trailing.orderBy();
    Frame frame = in.at("ROWS") || in.at("RANGE") ? frame() : null;
    in.expect(")");
    return new WindowSpecification(base, partitionBy, orderBy, frame);
  }

  private Frame frame() {
    FrameUnit unit = FrameUnit.valueOf(in.next().keyword());
    if (!in.accept("BETWEEN")) {
      return new Frame(unit, bound(), Bound.CURRENT_ROW);
    }
    Bound start = bound();
    in.expect("AND");
    return new Frame(unit, start, bound());
  }

  private Bound bound() {
    if (in.accept("CURRENT", "ROW")) {
      return Bound.CURRENT_ROW;
    } else if (in.accept("UNBOUNDED", "PRECEDING")) {
      return new Bound(BoundKind.UNBOUNDED_PRECEDING, /* distance= */ null);
    } else if (in.accept("UNBOUNDED", "FOLLOWING")) {
      return new Bound(BoundKind.UNBOUNDED_FOLLOWING, /* distance= */ null);
    }
    Expr distance = values.arithmetic();
    return new Bound(BoundKind.valueOf(in.expectAny("PRECEDING", "FOLLOWING")), distance);
  }
}
