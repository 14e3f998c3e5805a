package io.arrowraft.sql.expression.mysql;

import static io.arrowraft.spark.planner.catalyst.Trees.seq;
import static io.arrowraft.sql.expression.mysql.CatalystNodes.cast;
import static io.arrowraft.sql.expression.mysql.CatalystNodes.invoke;
import static io.arrowraft.sql.expression.mysql.CatalystNodes.literal;
import static io.arrowraft.sql.expression.mysql.CatalystNodes.nullOf;
import static io.arrowraft.sql.expression.mysql.Conversions.jsonDocument;
import static io.arrowraft.sql.expression.mysql.Conversions.jsonValue;
import static io.arrowraft.sql.expression.mysql.Conversions.text;
import static io.arrowraft.sql.expression.mysql.FunctionTable.ANY;
import static io.arrowraft.sql.expression.mysql.FunctionTable.spark;
import static io.arrowraft.sql.expression.mysql.OperandTypes.BOOLEAN;
import static io.arrowraft.sql.expression.mysql.OperandTypes.INT;
import static io.arrowraft.sql.expression.mysql.OperandTypes.JSON;
import static io.arrowraft.sql.expression.mysql.OperandTypes.STRING;
import static io.arrowraft.sql.expression.mysql.OperandTypes.isJson;
import static io.arrowraft.sql.expression.mysql.OperandTypes.isString;

import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.mysql.FunctionTable.CallArguments;
import io.arrowraft.sql.expression.runtime.JsonAggregates;
import io.arrowraft.sql.expression.runtime.MySqlJson;
import io.arrowraft.sql.expression.runtime.MySqlJsonDocuments;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.spark.sql.catalyst.expressions.Coalesce;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.If;
import org.apache.spark.sql.catalyst.expressions.IsNull;
import org.apache.spark.sql.catalyst.expressions.aggregate.ListAgg;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;

/** JSON functions. MySQL's type JSON is Spark's VARIANT. */
final class MySqlJsonFunctions {
  private MySqlJsonFunctions() {}

  static void define(FunctionTable table) {
    defineReaders(table);
    table.define("json_array", 0, ANY, args -> call("array", JSON, values(args.all())));
    table.define(
        "json_object",
        0,
        ANY,
        args -> call("object", JSON, names(args, 0), values(everyOther(args, 1))));
    table.define(
        "json_set json_insert json_replace",
        3,
        ANY,
        args ->
            call(
                "set",
                JSON,
                jsonDocument(args.get(0)),
                names(args, 1),
                values(everyOther(args, 2)),
                literal(!args.function().equals("json_replace")),
                literal(!args.function().equals("json_insert"))));
    table.define(
        "json_remove",
        2,
        ANY,
        args -> call("remove", JSON, jsonDocument(args.get(0)), paths(args, 1)));
    table.define("json_quote", value -> call("text", STRING, jsonValue(text(value))));
    // The aggregates collect one small array or object for each row, and then merge them.
    table.define("json_arrayagg", value -> collect(call("array", JSON, values(List.of(value)))));
    table.define(
        "json_objectagg",
        2,
        2,
        args -> collect(call("object", JSON, names(args, 0), values(everyOther(args, 1)))));
    table.define(
        "json_array_append json_array_insert",
        3,
        ANY,
        args ->
            invoke(
                MySqlJsonDocuments.class,
                "addElements",
                JSON,
                jsonDocument(args.get(0)),
                names(args, 1),
                values(everyOther(args, 2)),
                literal(args.function().equals("json_array_append"))));
    table.define(
        "json_merge json_merge_preserve json_merge_patch",
        2,
        ANY,
        args ->
            invoke(
                MySqlJsonDocuments.class,
                "combine",
                JSON,
                array(args.from(0, Conversions::jsonDocument), JSON),
                literal(args.function().equals("json_merge_patch"))));
  }

  private static void defineReaders(FunctionTable table) {
    table.define(
        "json_extract",
        2,
        ANY,
        args -> call("extract", JSON, jsonDocument(args.get(0)), paths(args, 1)));
    table.define(
        "json_unquote",
        value ->
            isJson(value)
                ? call("unquote", STRING, value)
                : call("unquoteText", STRING, text(value)));
    table.define(
        "json_contains",
        2,
        3,
        args -> call("contains", BOOLEAN, at(args, 2), jsonDocument(args.get(1))));
    table.define(
        "json_contains_path",
        3,
        ANY,
        args ->
            call(
                "containsPath",
                BOOLEAN,
                jsonDocument(args.get(0)),
                text(args.get(1)),
                paths(args, 2)));
    table.define(
        "json_value",
        2,
        2,
        args -> invoke(MySqlJsonDocuments.class, "valueText", STRING, at(args, 1)));
    table.define(
        "json_depth", value -> invoke(MySqlJsonDocuments.class, "depth", INT, jsonDocument(value)));
    table.define(
        "json_pretty",
        value -> invoke(MySqlJsonDocuments.class, "pretty", STRING, jsonDocument(value)));
    table.define(
        "json_overlaps",
        (left, right) ->
            invoke(
                MySqlJsonDocuments.class,
                "overlaps",
                BOOLEAN,
                jsonDocument(left),
                jsonDocument(right)));
    table.define("json_search", 3, ANY, MySqlJsonFunctions::search);
    table.define("json_type", value -> call("type", STRING, jsonDocument(value)));
    table.define("json_length", 1, 2, args -> call("length", INT, at(args, 1)));
    table.define("json_keys", 1, 2, args -> call("keys", JSON, at(args, 1)));
    table.define(
        "json_valid",
        value ->
            isString(value)
                ? call("isValid", BOOLEAN, value)
                : new If(new IsNull(value), nullOf(BOOLEAN), literal(isJson(value))));
  }

  private static Expression call(String method, DataType type, Expression... arguments) {
    return invoke(MySqlJson.class, method, type, arguments);
  }

  private static Expression search(CallArguments call) {
    Expression escape = new Coalesce(seq(List.of(text(call.get(3, null)), literal("\\"))));
    return invoke(
        MySqlJsonDocuments.class,
        "search",
        JSON,
        jsonDocument(call.get(0)),
        text(call.get(1)),
        text(call.get(2)),
        escape,
        call.size() > 4 ? paths(call, 4) : array(List.of(literal("$")), STRING));
  }

  private static Expression collect(Expression value) {
    Expression part = invoke(JsonAggregates.class, "part", OperandTypes.BINARY, value);
    return invoke(JsonAggregates.class, "merge", JSON, new ListAgg(part, literal(new byte[0])));
  }

  /** Returns the first argument, or its part that an optional path selects. */
  private static Expression at(CallArguments call, int path) {
    Expression document = jsonDocument(call.get(0));
    return path < call.size() ? call("at", JSON, document, text(call.get(path))) : document;
  }

  private static Expression paths(CallArguments call, int first) {
    return array(call.from(first, Conversions::text), STRING);
  }

  /** Returns the first elements of the pairs that start at a position. */
  private static Expression names(CallArguments call, int first) {
    if ((call.size() - first) % 2 != 0) {
      throw SqlError.WRONG_ARGUMENT_COUNT.exception(
          "%s needs a value after each name or path.", call.upperCaseName());
    }
    return array(everyOther(call, first).stream().map(Conversions::text).toList(), STRING);
  }

  private static List<Expression> everyOther(CallArguments call, int first) {
    return IntStream.iterate(first, i -> i < call.size(), i -> i + 2).mapToObj(call::get).toList();
  }

  private static Expression values(List<Expression> values) {
    return array(values.stream().map(Conversions::jsonValue).toList(), JSON);
  }

  private static Expression array(List<Expression> elements, DataType type) {
    return elements.isEmpty()
        ? cast(spark("array"), DataTypes.createArrayType(type))
        : spark("array", elements);
  }
}
