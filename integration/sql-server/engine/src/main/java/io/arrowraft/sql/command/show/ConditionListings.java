package io.arrowraft.sql.command.show;

import io.arrowraft.sql.parser.text.TokenCursor;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.session.ClientSession;
import io.arrowraft.sql.session.SqlCommand;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.unsafe.types.UTF8String;

/** The {@code SHOW} statements about the warnings and errors of the previous statement. */
record ConditionListings(ClientSession session) {

  /** Parses the tokens after {@code SHOW}. Returns empty for another statement. */
  Optional<SqlCommand> parse(TokenCursor tokens) {
    boolean counts = tokens.accept("COUNT", "(", "*", ")");
    String subject = tokens.acceptAny("WARNINGS", "ERRORS");
    if (subject.isEmpty()) {
      return Optional.empty();
    }
    boolean onlyErrors = subject.equals("ERRORS");
    long first = !counts && tokens.accept("LIMIT") ? Math.max(0, tokens.integer()) : Long.MAX_VALUE;
    long offset = tokens.at(",") ? first : 0;
    long limit = tokens.accept(",") ? Math.max(0, tokens.integer()) : first;
    tokens.expectEnd();
    return Optional.of(context -> counts ? count(onlyErrors) : list(onlyErrors, offset, limit));
  }

  private QueryResult count(boolean onlyErrors) {
    String label = onlyErrors ? "@@session.error_count" : "@@session.warning_count";
    long count = (long) session.errorCount() + (onlyErrors ? 0 : session.warningCount());
    return QueryResult.of(List.of(ResultColumn.of(label, DataTypes.LongType)), List.of(row(count)));
  }

  private QueryResult list(boolean onlyErrors, long offset, long limit) {
    return QueryResult.of(
        List.of(
            ResultColumn.of("Level", DataTypes.StringType),
            ResultColumn.of("Code", DataTypes.LongType),
            ResultColumn.of("Message", DataTypes.StringType)),
        session.conditions().stream()
            .filter(each -> !onlyErrors || each.level().equals("Error"))
            .skip(offset)
            .limit(limit)
            .map(each -> row(each.level(), (long) each.error().number(), each.message()))
            .toList());
  }

  private static InternalRow row(Object... values) {
    return new GenericInternalRow(
        Arrays.stream(values)
            .map(value -> value instanceof String text ? UTF8String.fromString(text) : value)
            .toArray());
  }
}
