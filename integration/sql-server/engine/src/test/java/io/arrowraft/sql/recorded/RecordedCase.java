package io.arrowraft.sql.recorded;

import io.arrowraft.sql.expression.mysql.ComparedOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** A statement with MySQL's result, in the notation of {@link OutcomeText}. */
record RecordedCase(
    Check check, String sql, List<String> mysqlResult, Optional<Difference> difference)
    implements Entry {
  private static final String SEPARATOR = "----";
  private static final String DIFFERENCE = "---- Arrowraft differs: ";

  /** The result that Arrowraft deliberately returns instead of MySQL's. It is written by hand. */
  record Difference(String reason, List<String> result) {}

  static RecordedCase parse(List<String> lines) {
    List<String> sql = new ArrayList<>();
    List<String> mysqlResult = new ArrayList<>();
    Optional<Difference> difference = Optional.empty();
    List<String> section = sql;
    for (String line : lines.subList(1, lines.size())) {
      if (line.equals(SEPARATOR)) {
        section = mysqlResult;
      } else if (line.startsWith(DIFFERENCE)) {
        section = new ArrayList<>();
        difference = Optional.of(new Difference(line.substring(DIFFERENCE.length()), section));
      } else {
        section.add(line);
      }
    }
    return new RecordedCase(
        Check.parse(lines.get(0)), String.join("\n", sql), mysqlResult, difference);
  }

  @Override
  public List<String> lines() {
    List<String> lines = new ArrayList<>(List.of(check.header()));
    lines.addAll(sql.lines().toList());
    if (check != Check.STATEMENT || !mysqlResult.isEmpty()) {
      lines.add(SEPARATOR);
      lines.addAll(mysqlResult);
    }
    if (difference.isPresent()) {
      lines.add(DIFFERENCE + difference.get().reason());
      lines.addAll(difference.get().result());
    }
    return lines;
  }

  /** Runs the statement, and returns the part of its outcome that is compared. */
  ComparedOutcome runOn(Function<String, ComparedOutcome> server) {
    return check.comparedPart(server.apply(check.statement(sql)));
  }

  /** Returns a copy with a new result. Unordered rows are sorted to keep the file stable. */
  RecordedCase withMySqlResult(ComparedOutcome outcome) {
    List<String> rows = OutcomeText.format(outcome);
    return new RecordedCase(
        check, sql, check.comparesOrder() ? rows : rows.stream().sorted().toList(), difference);
  }

  /** Returns whether Arrowraft's outcome is expected. A difference that no longer exists is not. */
  boolean accepts(ComparedOutcome actual) {
    boolean equalsMySql = matches(actual, mysqlResult);
    return difference
        .map(marked -> !equalsMySql && matches(actual, marked.result()))
        .orElse(equalsMySql);
  }

  private boolean matches(ComparedOutcome actual, List<String> expected) {
    return actual.agreesWith(OutcomeText.parse(expected), check.comparesOrder());
  }
}
