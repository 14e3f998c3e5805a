package io.arrowraft.sql.command.show;

import io.arrowraft.sql.parser.tree.command.ShowStatement;
import io.arrowraft.sql.result.QueryResult;
import io.arrowraft.sql.result.ResultColumn;
import io.arrowraft.sql.session.ClientSession;
import java.util.Arrays;
import java.util.List;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.unsafe.types.UTF8String;

/** The {@code SHOW} statements about the warnings and errors of the previous statement. */
record ConditionListings(ClientSession session) {

  QueryResult count(ShowStatement.ConditionCount statement) {
    boolean onlyErrors = statement.minimum() == ShowStatement.Severity.ERROR;
    String label = onlyErrors ? "@@session.error_count" : "@@session.warning_count";
    long count = (long) session.errorCount() + (onlyErrors ? 0 : session.warningCount());
    return QueryResult.of(List.of(ResultColumn.of(label, DataTypes.LongType)), List.of(row(count)));
  }

  QueryResult list(ShowStatement.Conditions statement) {
    boolean onlyErrors = statement.minimum() == ShowStatement.Severity.ERROR;
    return QueryResult.of(
        List.of(
            ResultColumn.of("Level", DataTypes.StringType),
            ResultColumn.of("Code", DataTypes.LongType),
            ResultColumn.of("Message", DataTypes.StringType)),
        session.conditions().stream()
            .filter(each -> !onlyErrors || each.level().equals("Error"))
            .skip(statement.offset())
            .limit(statement.limit().orElse(Long.MAX_VALUE))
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
