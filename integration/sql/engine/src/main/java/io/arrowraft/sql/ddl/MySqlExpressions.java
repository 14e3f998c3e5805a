package io.arrowraft.sql.ddl;

import com.alibaba.druid.sql.SQLUtils;
import com.alibaba.druid.sql.ast.SQLExpr;
import com.alibaba.druid.sql.ast.SQLObject;
import com.alibaba.druid.sql.ast.expr.SQLCastExpr;
import com.alibaba.druid.sql.ast.expr.SQLHexExpr;
import com.alibaba.druid.sql.ast.expr.SQLLiteralExpr;
import com.alibaba.druid.sql.ast.expr.SQLMethodInvokeExpr;
import com.alibaba.druid.sql.ast.expr.SQLNullExpr;
import com.alibaba.druid.sql.ast.expr.SQLNumberExpr;
import com.alibaba.druid.sql.dialect.mysql.visitor.MySqlASTVisitorAdapter;
import io.arrowraft.spark.shared.catalyst.Trees;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.limit.LimitedParser;
import io.arrowraft.sql.text.SqlText;
import java.math.BigInteger;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.types.BooleanType;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.IntegralType;
import org.apache.spark.sql.types.NumericType;
import org.apache.spark.sql.types.StringType;

/**
 * Translates defaults, generated columns and CHECK conditions to Spark SQL. A table stores them
 * with Spark's meaning, so only the functions that mean the same in MySQL are accepted.
 */
final class MySqlExpressions {
  private static final Set<String> CURRENT_TIME =
      Set.of("current_timestamp", "now", "localtime", "localtimestamp");
  private static final Set<String> COMMON_FUNCTIONS =
      Set.of(
          "abs",
          "ceil",
          "ceiling",
          "char_length",
          "character_length",
          "coalesce",
          "concat",
          "concat_ws",
          "curdate",
          "current_date",
          "current_timestamp",
          "date",
          "datediff",
          "day",
          "dayofmonth",
          "dayofweek",
          "dayofyear",
          "floor",
          "hour",
          "if",
          "ifnull",
          "instr",
          "lcase",
          "left",
          "lower",
          "lpad",
          "ltrim",
          "md5",
          "minute",
          "mod",
          "month",
          "now",
          "nullif",
          "pow",
          "power",
          "quarter",
          "replace",
          "right",
          "round",
          "rpad",
          "rtrim",
          "second",
          "sha2",
          "sqrt",
          "substr",
          "substring",
          "substring_index",
          "trim",
          "ucase",
          "unix_timestamp",
          "upper",
          "uuid",
          "year");

  /** The functions that MySQL does not have, and the operators that Spark parses as functions. */
  private static final Set<String> SPARK_FUNCTIONS =
      Set.of(
          "array",
          "between",
          "contains",
          "date_trunc",
          "endswith",
          "localtimestamp",
          "map",
          "named_struct",
          "nvl",
          "parse_json",
          "size",
          "startswith",
          "struct",
          "variant_get");

  private MySqlExpressions() {}

  static String translate(SQLExpr expression) {
    expression.accept(
        new MySqlASTVisitorAdapter() {
          @Override
          public void preVisit(SQLObject node) {
            if (node instanceof SQLMethodInvokeExpr call) {
              requireSameMeaning(nameOf(call));
            } else if (node instanceof SQLCastExpr) {
              requireSameMeaning("cast");
            }
          }
        });
    String sql = SqlText.join(SqlText.parse(SQLUtils.toMySqlString(expression)).tokens());
    if (!(expression instanceof SQLLiteralExpr)) {
      Expression parsed = new LimitedParser().parseExpression(sql);
      StoredConstants.check(parsed);
      Trees.nodes(parsed, Expression.class).forEach(StoredMeanings::checkArguments);
    }
    return sql;
  }

  /** Rejects a function that may have another meaning in Spark than in MySQL. */
  static void requireSameMeaning(String function) {
    if (!COMMON_FUNCTIONS.contains(function) && !SPARK_FUNCTIONS.contains(function)) {
      throw SqlError.UNSUPPORTED.exception(
          "A table cannot store the function %s with MySQL's meaning. Use the functions that the manual lists under \"Tables and indexes\", such as char_length instead of length.",
          function);
    }
  }

  /** Returns the default of a column, converted to its type, or empty for NULL. */
  static Optional<String> defaultValue(SQLExpr value, DataType type) {
    if (value == null || value instanceof SQLNullExpr) {
      return Optional.empty();
    }
    if (isCurrentTime(value)) {
      return Optional.of(
          type.equals(DataTypes.TimestampNTZType)
              ? "localtimestamp()"
              : type.equals(DataTypes.DateType) ? "current_date()" : "current_timestamp()");
    }
    if (type.equals(DataTypes.VariantType)) {
      return Optional.of("parse_json(" + json(value) + ")");
    }
    if (!(value instanceof SQLLiteralExpr)) {
      // MySQL rounds a number for an integer column, whereas Spark truncates it.
      return Optional.of(
          type instanceof IntegralType
                  && !(value instanceof SQLMethodInvokeExpr call && call.getArguments().isEmpty())
              ? translate(new SQLMethodInvokeExpr("round", null, value.clone()))
              : translate(value));
    }
    String literal = translate(value);
    if (value instanceof SQLHexExpr bits
        && (type instanceof NumericType || type instanceof BooleanType)) {
      literal = new BigInteger("0" + bits.getHex(), 16).toString();
    } else if (value instanceof SQLNumberExpr && type instanceof IntegralType) {
      literal = "round(" + literal + ")";
    }
    return Optional.of(
        "CAST(%s AS %s)".formatted(literal, type instanceof StringType ? "STRING" : type.sql()));
  }

  private static String json(SQLExpr value) {
    String constructor =
        value instanceof SQLMethodInvokeExpr call && call.getArguments().isEmpty()
            ? nameOf(call)
            : "";
    return switch (constructor) {
      case "json_object" -> "'{}'";
      case "json_array" -> "'[]'";
      default -> translate(value);
    };
  }

  static boolean isCurrentTime(SQLExpr value) {
    String name = value instanceof SQLMethodInvokeExpr call ? nameOf(call) : value.toString();
    return CURRENT_TIME.contains(name.toLowerCase(Locale.ROOT));
  }

  private static String nameOf(SQLMethodInvokeExpr call) {
    return call.getMethodName().toLowerCase(Locale.ROOT);
  }
}
