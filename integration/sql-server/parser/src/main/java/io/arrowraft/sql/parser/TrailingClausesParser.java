package io.arrowraft.sql.parser;

import io.arrowraft.sql.parser.text.Token.Kind;
import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.parser.tree.QualifiedName;
import io.arrowraft.sql.parser.tree.query.Expr;
import io.arrowraft.sql.parser.tree.query.LimitClause;
import io.arrowraft.sql.parser.tree.query.LockingClause;
import io.arrowraft.sql.parser.tree.query.SortItem;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Parses {@code ORDER BY}, {@code LIMIT} and the locking clauses, each of which is optional. */
final class TrailingClausesParser {
  private static final int COUNT_DIGITS_MAX = 20;
  private static final long WAIT_SECONDS_MAX = Duration.ofDays(1).toSeconds();

  private final TokenCursor in;
  private final ExpressionParser values;

  TrailingClausesParser(TokenCursor in, ExpressionParser values) {
    this.in = in;
    this.values = values;
  }

  List<SortItem> orderBy() {
    return in.accept("ORDER", "BY") ? in.commaSeparated(this::sortItem) : List.of();
  }

  private SortItem sortItem() {
    Expr key = values.expression();
    boolean ascending = !in.acceptAny("ASC", "DESC").equals("DESC");
    return new SortItem(key, ascending);
  }

  /** Parses {@code LIMIT count [OFFSET offset]} or {@code LIMIT offset, count}. */
  LimitClause limit() {
    if (!in.accept("LIMIT")) {
      return LimitClause.NONE;
    }
    int first = rowCount();
    if (in.accept(",")) {
      return limitOf(first, rowCount());
    }
    int offset = in.accept("OFFSET") ? rowCount() : 0;
    return limitOf(offset, first);
  }

  /** Parses the limit of an {@code UPDATE} or {@code DELETE}. */
  LimitClause limitWithoutOffset() {
    return in.accept("LIMIT") ? limitOf(0, rowCount()) : LimitClause.NONE;
  }

  private static LimitClause limitOf(int offset, int count) {
    boolean meansAllRows = (long) offset + count >= Integer.MAX_VALUE;
    return new LimitClause(offset, meansAllRows ? OptionalInt.empty() : OptionalInt.of(count));
  }

  private int rowCount() {
    String digits = in.peek().text();
    if (in.peek().kind() != Kind.NUMBER
        || digits.length() > COUNT_DIGITS_MAX
        || !digits.chars().allMatch(Character::isDigit)) {
      throw in.error("expected a number of rows");
    }
    in.next();
    return new BigInteger(digits).min(BigInteger.valueOf(Integer.MAX_VALUE)).intValue();
  }

  List<LockingClause> locks() {
    List<LockingClause> locks = new ArrayList<>();
    while (true) {
      if (in.accept("FOR", "UPDATE")) {
        locks.add(lock(LockingClause.Strength.UPDATE));
      } else if (in.accept("FOR", "SHARE") || in.accept("LOCK", "IN", "SHARE", "MODE")) {
        locks.add(lock(LockingClause.Strength.SHARE));
      } else {
        return locks;
      }
    }
  }

  private LockingClause lock(LockingClause.Strength strength) {
    List<String> tables =
        in.accept("OF")
            ? in.commaSeparated(() -> new QualifiedName(in.qualifiedName()).last())
            : List.of();
    boolean skipLocked = in.accept("SKIP", "LOCKED");
    Optional<Duration> timeout =
        skipLocked || in.accept("NOWAIT") ? Optional.of(Duration.ZERO) : waitTimeout();
    return new LockingClause(strength, tables, timeout, skipLocked);
  }

  private Optional<Duration> waitTimeout() {
    if (!in.accept("WAIT")) {
      return Optional.empty();
    }
    long seconds = in.integer();
    if (seconds < 0 || seconds > WAIT_SECONDS_MAX) {
      throw in.error("WAIT requires 0 to " + WAIT_SECONDS_MAX + " seconds");
    }
    return Optional.of(Duration.ofSeconds(seconds));
  }
}
