package io.arrowraft.sql.expression.mysql;

import static io.arrowraft.spark.planner.catalyst.Trees.seq;
import static io.arrowraft.sql.expression.mysql.Conversions.jsonDocument;
import static io.arrowraft.sql.expression.mysql.Conversions.jsonValue;
import static io.arrowraft.sql.expression.mysql.Conversions.text;
import static io.arrowraft.sql.expression.mysql.FunctionTable.ANY;
import static io.arrowraft.sql.expression.mysql.FunctionTable.spark;
import static io.arrowraft.sql.expression.mysql.Terms.BOOLEAN;
import static io.arrowraft.sql.expression.mysql.Terms.INT;
import static io.arrowraft.sql.expression.mysql.Terms.JSON;
import static io.arrowraft.sql.expression.mysql.Terms.STRING;
import static io.arrowraft.sql.expression.mysql.Terms.cast;
import static io.arrowraft.sql.expression.mysql.Terms.invoke;
import static io.arrowraft.sql.expression.mysql.Terms.isJson;
import static io.arrowraft.sql.expression.mysql.Terms.isString;
import static io.arrowraft.sql.expression.mysql.Terms.literal;
import static io.arrowraft.sql.expression.mysql.Terms.nullOf;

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
    table.define("json_array", 0, ANY, a -> call("array", JSON, values(a.all())));
    table.define(
        "json_object", 0, ANY, a -> call("object", JSON, names(a, 0), values(everyOther(a, 1))));
    table.define(
        "json_set json_insert json_replace",
        3,
        ANY,
        a ->
            call(
                "set",
                JSON,
                jsonDocument(a.get(0)),
                names(a, 1),
                values(everyOther(a, 2)),
                literal(!a.function().equals("json_replace")),
                literal(!a.function().equals("json_insert"))));
    table.define(
        "json_remove", 2, ANY, a -> call("remove", JSON, jsonDocument(a.get(0)), paths(a, 1)));
    table.define("json_quote", value -> call("text", STRING, jsonValue(text(value))));
    // The aggregates collect one small array or object for each row, and then merge them.
    table.define("json_arrayagg", value -> collect(call("array", JSON, values(List.of(value)))));
    table.define(
        "json_objectagg",
        2,
        2,
        a -> collect(call("object", JSON, names(a, 0), values(everyOther(a, 1)))));
    table.define(
        "json_array_append json_array_insert",
        3,
        ANY,
        a ->
            invoke(
                MySqlJsonDocuments.class,
                "addElements",
                JSON,
                jsonDocument(a.get(0)),
                names(a, 1),
                values(everyOther(a, 2)),
                literal(a.function().equals("json_array_append"))));
    table.define(
        "json_merge json_merge_preserve json_merge_patch",
        2,
        ANY,
        a ->
            invoke(
                MySqlJsonDocuments.class,
                "combine",
                JSON,
                array(a.from(0, Conversions::jsonDocument), JSON),
                literal(a.function().equals("json_merge_patch"))));
  }

  private static void defineReaders(FunctionTable table) {
    table.define(
        "json_extract", 2, ANY, a -> call("extract", JSON, jsonDocument(a.get(0)), paths(a, 1)));
    table.define(
        "json_unquote",
        value ->
            isJson(value)
                ? call("unquote", STRING, value)
                : call("unquoteText", STRING, text(value)));
    table.define(
        "json_contains", 2, 3, a -> call("contains", BOOLEAN, at(a, 2), jsonDocument(a.get(1))));
    table.define(
        "json_contains_path",
        3,
        ANY,
        a -> call("containsPath", BOOLEAN, jsonDocument(a.get(0)), text(a.get(1)), paths(a, 2)));
    table.define(
        "json_value", 2, 2, a -> invoke(MySqlJsonDocuments.class, "valueText", STRING, at(a, 1)));
    table.define(
        "json_depth", value -> invoke(MySqlJsonDocuments.class, "depth", INT, jsonDocument(value)));
    table.define(
        "json_pretty",
        value -> invoke(MySqlJsonDocuments.class, "pretty", STRING, jsonDocument(value)));
    table.define(
        "json_overlaps",
        2,
        2,
        a ->
            invoke(
                MySqlJsonDocuments.class,
                "overlaps",
                BOOLEAN,
                jsonDocument(a.get(0)),
                jsonDocument(a.get(1))));
    table.define("json_search", 3, ANY, MySqlJsonFunctions::search);
    table.define("json_type", value -> call("type", STRING, jsonDocument(value)));
    table.define("json_length", 1, 2, a -> call("length", INT, at(a, 1)));
    table.define("json_keys", 1, 2, a -> call("keys", JSON, at(a, 1)));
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
    Expression part = invoke(JsonAggregates.class, "part", Terms.BINARY, value);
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
