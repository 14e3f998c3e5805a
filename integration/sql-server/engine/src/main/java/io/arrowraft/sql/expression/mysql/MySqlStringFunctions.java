package io.arrowraft.sql.expression.mysql;

import static io.arrowraft.spark.planner.catalyst.Trees.seq;
import static io.arrowraft.sql.expression.mysql.Conversions.bytes;
import static io.arrowraft.sql.expression.mysql.Conversions.integer;
import static io.arrowraft.sql.expression.mysql.Conversions.number;
import static io.arrowraft.sql.expression.mysql.Conversions.text;
import static io.arrowraft.sql.expression.mysql.Conversions.textOrBytes;
import static io.arrowraft.sql.expression.mysql.Conversions.truth;
import static io.arrowraft.sql.expression.mysql.FunctionTable.ANY;
import static io.arrowraft.sql.expression.mysql.FunctionTable.spark;
import static io.arrowraft.sql.expression.mysql.Terms.BIGINT;
import static io.arrowraft.sql.expression.mysql.Terms.BINARY;
import static io.arrowraft.sql.expression.mysql.Terms.BOOLEAN;
import static io.arrowraft.sql.expression.mysql.Terms.INT;
import static io.arrowraft.sql.expression.mysql.Terms.STRING;
import static io.arrowraft.sql.expression.mysql.Terms.cast;
import static io.arrowraft.sql.expression.mysql.Terms.invoke;
import static io.arrowraft.sql.expression.mysql.Terms.isBinary;
import static io.arrowraft.sql.expression.mysql.Terms.isBoolean;
import static io.arrowraft.sql.expression.mysql.Terms.isFloating;
import static io.arrowraft.sql.expression.mysql.Terms.isJson;
import static io.arrowraft.sql.expression.mysql.Terms.isNested;
import static io.arrowraft.sql.expression.mysql.Terms.isNumber;
import static io.arrowraft.sql.expression.mysql.Terms.isString;
import static io.arrowraft.sql.expression.mysql.Terms.lenient;
import static io.arrowraft.sql.expression.mysql.Terms.literal;

import io.arrowraft.spark.planner.catalyst.CollationCalls;
import io.arrowraft.sql.catalog.type.DeclaredType;
import io.arrowraft.sql.error.SqlError;
import io.arrowraft.sql.expression.collation.name.MySqlCollations;
import io.arrowraft.sql.expression.mysql.FunctionTable.CallArguments;
import io.arrowraft.sql.expression.runtime.MySqlEncodings;
import io.arrowraft.sql.expression.runtime.MySqlMatches;
import io.arrowraft.sql.expression.runtime.MySqlNumbers;
import io.arrowraft.sql.expression.runtime.MySqlStrings;
import io.arrowraft.sql.parser.tree.query.TrimExpression;
import java.util.List;
import org.apache.spark.sql.catalyst.expressions.Coalesce;
import org.apache.spark.sql.catalyst.expressions.Concat;
import org.apache.spark.sql.catalyst.expressions.ConcatWs;
import org.apache.spark.sql.catalyst.expressions.EqualTo;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.GetArrayItem;
import org.apache.spark.sql.catalyst.expressions.Hex;
import org.apache.spark.sql.catalyst.expressions.If;
import org.apache.spark.sql.catalyst.expressions.Like;
import org.apache.spark.sql.catalyst.expressions.OctetLength;
import org.apache.spark.sql.catalyst.expressions.RLike;
import org.apache.spark.sql.catalyst.expressions.RegExpReplace;
import org.apache.spark.sql.catalyst.expressions.Reverse;
import org.apache.spark.sql.catalyst.expressions.Round;
import org.apache.spark.sql.catalyst.expressions.Sha2;
import org.apache.spark.sql.catalyst.expressions.Substring;
import org.apache.spark.sql.catalyst.expressions.Subtract;
import org.apache.spark.sql.types.DataType;

/** String functions, pattern matching, and {@code GROUP_CONCAT}. */
final class MySqlStringFunctions {
  private MySqlStringFunctions() {}

  static void define(FunctionTable table) {
    defineConcatenation(table);
    definePositions(table);
    defineEncodings(table);
    definePatterns(table);
    defineAddresses(table);
    table.define("length octet_length", value -> new OctetLength(textOrBytes(value)));
    table.convertArguments("char_length character_length bit_length", 1, Conversions::textOrBytes);
    table.define(
        "upper ucase", value -> isBinary(value) ? value : CollationCalls.inCase(text(value), true));
    table.define(
        "lower lcase",
        value -> isBinary(value) ? value : CollationCalls.inCase(text(value), false));
    table.defineOnStrings("ltrim rtrim trim", 1, 1, 0, a -> spark(a.function(), a.string(0)));
    table.defineOnStrings(
        "reverse", 1, 1, 0, a -> new Reverse(isNested(a.get(0)) ? a.get(0) : a.string(0)));
    table.defineOnStrings(
        "replace", 3, 3, 0, a -> spark("replace", a.string(0), a.string(1), a.string(2)));
    table.define(
        "strcmp",
        2,
        2,
        a ->
            a.all().stream().anyMatch(Terms::isBinary)
                ? call("compare", INT, bytes(a.get(0)), bytes(a.get(1)))
                : call("compareText", INT, text(a.get(0)), text(a.get(1))));
    table.define("soundex", 1, 1, a -> call("soundex", STRING, a.characters(0)));
    table.define(
        "charset", value -> literal(isString(value) || isJson(value) ? "utf8mb4" : "binary"));
    table.define(
        "collation",
        value ->
            isString(value)
                ? invoke(
                    MySqlStrings.class,
                    "collationOf",
                    STRING,
                    new Coalesce(seq(List.of(value, literal("")))))
                : literal(isJson(value) ? "utf8mb4_bin" : "binary"));
    table.reject("st_asbinary st_geomfromwkb st_srid");
  }

  private static Expression call(String method, DataType type, Expression... arguments) {
    return invoke(MySqlStrings.class, method, type, arguments);
  }

  private static void defineConcatenation(FunctionTable table) {
    table.define("concat", 1, ANY, a -> concat(a.all()));

    table.define(
        "concat_ws",
        2,
        ANY,
        a -> new ConcatWs(seq(a.from(0, value -> isNested(value) ? value : text(value)))));
    table.define("elt", 2, ANY, MySqlStringFunctions::elt);
    table.defineOnStrings(
        "repeat", 2, 2, 0, a -> call("repeat", STRING, a.string(0), integer(a.get(1))));
    table.define("space", count -> call("repeat", STRING, literal(" "), integer(count)));
    table.defineOnStrings(
        "lpad rpad",
        3,
        3,
        0,
        a ->
            call(
                "pad",
                STRING,
                a.string(0),
                integer(a.get(1)),
                a.string(2),
                literal(a.function().equals("lpad"))));
    table.define(
        "export_set",
        3,
        5,
        a ->
            call(
                "exportSet",
                STRING,
                MySqlArithmetic.bits(a.get(0)),
                text(a.get(1)),
                text(a.get(2)),
                text(a.get(3, ",")),
                integer(a.get(4, Long.SIZE))));
    table.define(
        "make_set",
        2,
        ANY,
        a ->
            call(
                "makeSet",
                STRING,
                MySqlArithmetic.bits(a.get(0)),
                spark("array", a.from(1, Conversions::text))));
  }

  /**
   * Removes repetitions of a whole string: {@code TRIM('ab' FROM 'abba')} is {@code 'ba'}. Spark's
   * function would remove any of its characters.
   */
  static Expression trim(TrimExpression.Side side, Expression removed, Expression value) {
    if (isBinary(value)) {
      return FunctionTable.characterBytes(
          trim(side, FunctionTable.byteCharacters(removed), FunctionTable.byteCharacters(value)));
    }
    Expression leading = literal(side != TrimExpression.Side.TRAILING);
    Expression trailing = literal(side != TrimExpression.Side.LEADING);
    return call("trim", STRING, text(value), text(removed), leading, trailing);
  }

  static Expression concat(List<Expression> parts) {
    if (parts.stream().anyMatch(Terms::isNested)) {
      return new Concat(seq(parts));
    }
    boolean binary = parts.stream().anyMatch(Terms::isBinary);
    List<Expression> strings =
        parts.stream().map(part -> binary ? bytes(part) : text(part)).toList();
    return strings.size() == 1 ? strings.get(0) : new Concat(seq(strings));
  }

  private static Expression elt(CallArguments call) {
    boolean binary = call.all().stream().skip(1).anyMatch(Terms::isBinary);
    Expression values =
        spark("array", call.from(1, binary ? Conversions::bytes : Conversions::text));
    Expression index = new Subtract(call("toInt", INT, integer(call.get(0))), literal(1));
    return new GetArrayItem(values, index, false);
  }

  private static void definePositions(FunctionTable table) {
    table.define("substring substr mid", 2, 3, MySqlStringFunctions::substring);
    table.define(
        "left", 2, 2, a -> new Substring(textOrBytes(a.get(0)), literal(1), position(a.get(1))));
    table.defineOnStrings("right", 2, 2, 0, a -> spark("right", a.string(0), position(a.get(1))));
    table.defineOnStrings(
        "substring_index",
        3,
        3,
        0,
        a -> call("substringIndex", STRING, a.string(0), a.string(1), integer(a.get(2))));
    table.defineOnStrings(
        "locate position",
        2,
        3,
        1,
        a -> call("locate", INT, a.string(0), a.string(1), integer(a.get(2, 1))));
    table.defineOnStrings(
        "instr", 2, 2, 0, a -> call("locate", INT, a.string(1), a.string(0), literal(1L)));
    table.define("find_in_set", 2, 2, a -> findInSet(operand(a.get(0), false), a.get(1)));
    table.defineOnStrings(
        "insert",
        4,
        4,
        0,
        a ->
            call("insert", STRING, a.string(0), integer(a.get(1)), integer(a.get(2)), a.string(3)));
  }

  /** For a constant and a SET column, MySQL returns the position in the type. */
  private static Expression findInSet(Expression sought, Expression set) {
    Expression list = operand(set, false);
    Expression found = call("findInSet", INT, sought, list);
    DeclaredType type = DeclaredType.of(set).filter(each -> each.name().equals("set")).orElse(null);
    if (type == null || !Terms.isConstant(sought)) {
      return found;
    }
    // The empty substring gives the members the collation of the column.
    Expression members =
        concat(
            List.of(
                literal(String.join(",", type.members())),
                new Substring(list, literal(1), literal(0))));
    return new If(
        new EqualTo(found, literal(0)), literal(0), call("findInSet", INT, sought, members));
  }

  private static Expression position(Expression value) {
    return value.dataType().equals(INT) ? value : call("toInt", INT, integer(value));
  }

  /** MySQL returns an empty string for position 0, and for a position before the start. */
  private static Expression substring(CallArguments call) {
    Expression string = textOrBytes(call.get(0));
    Expression start = position(call.get(1));
    Expression length = position(call.get(2, Integer.MAX_VALUE));
    if (start.foldable() && start.eval(null) instanceof Integer known && known > 0) {
      return new Substring(string, start, length);
    }
    return call("substring", isBinary(string) ? BINARY : STRING, string, start, length);
  }

  private static void defineEncodings(FunctionTable table) {
    table.define("ascii", value -> call("firstByte", INT, bytes(value)));
    table.define(
        "ord",
        value ->
            isBinary(value)
                ? call("firstByte", INT, value)
                : call("firstCharacter", BIGINT, text(value)));
    table.define(
        "char",
        1,
        ANY,
        a -> call("fromCodes", BINARY, spark("array", a.from(0, Conversions::integer))));
    table.define(
        "hex",
        value -> new Hex(isNumber(value) || isBoolean(value) ? bitsOf(value) : bytes(value)));
    table.define(
        "aes_encrypt aes_decrypt",
        2,
        2,
        a ->
            invoke(
                MySqlEncodings.class,
                "aes",
                BINARY,
                bytes(a.get(0)),
                bytes(a.get(1)),
                literal(a.function().equals("aes_encrypt"))));
    table.define("unhex", value -> spark("unhex", text(value)));
    table.define("bin", value -> radix(value, literal(10), literal(2)));
    table.define("oct", value -> radix(value, literal(10), literal(8)));
    table.define("conv", 3, 3, a -> radix(a.get(0), a.get(1), a.get(2)));
    table.define("to_base64", value -> call("toBase64", STRING, bytes(value)));
    table.define("from_base64", value -> call("fromBase64", BINARY, text(value)));
    table.convertArguments("md5 sha sha1 crc32", 1, Conversions::bytes);
    table.define("sha2", 2, 2, a -> new Sha2(bytes(a.get(0)), position(a.get(1))));
    table.define(
        "quote",
        1,
        1,
        a -> new Coalesce(seq(List.of(call("quote", STRING, a.string(0)), literal("NULL")))));
    table.define("format", 2, 2, MySqlStringFunctions::format);
  }

  private static void defineAddresses(FunctionTable table) {
    Class<?> owner = MySqlEncodings.class;
    table.define("inet_aton", value -> lenient(owner, "ipv4Number", BIGINT, text(value)));
    table.define("inet_ntoa", value -> lenient(owner, "ipv4Text", STRING, integer(value)));
    table.define("inet6_aton", value -> lenient(owner, "addressBytes", BINARY, text(value)));
    table.define("inet6_ntoa", value -> lenient(owner, "addressText", STRING, bytes(value)));
    table.define("is_ipv4", value -> invoke(owner, "isIpv4", BOOLEAN, text(value)));
    table.define("is_ipv6", value -> invoke(owner, "isIpv6", BOOLEAN, text(value)));
    table.define(
        "gtid_subtract",
        2,
        2,
        call -> invoke(owner, "gtidSubtract", STRING, call.string(0), call.string(1)));
    table.define(
        "gtid_subset",
        2,
        2,
        call -> invoke(owner, "gtidSubset", BOOLEAN, call.string(0), call.string(1)));
    table.define("is_uuid", value -> invoke(owner, "isUuid", BOOLEAN, text(value)));
    table.define(
        "uuid_to_bin",
        1,
        2,
        a -> invoke(owner, "uuidBytes", BINARY, text(a.get(0)), truth(a.get(1, 0))));
    table.define(
        "bin_to_uuid",
        1,
        2,
        a -> invoke(owner, "uuidText", STRING, bytes(a.get(0)), truth(a.get(1, 0))));
  }

  private static Expression bitsOf(Expression number) {
    return MySqlArithmetic.bits(isFloating(number) ? new Round(number) : number);
  }

  private static Expression radix(Expression value, Expression from, Expression to) {
    Expression digits = isBinary(value) ? text(number(value)) : text(value);
    return invoke(MySqlNumbers.class, "convertRadix", STRING, digits, integer(from), integer(to));
  }

  private static Expression format(CallArguments call) {
    Expression number = number(call.get(0));
    Expression digits = integer(call.get(1));
    return isFloating(number)
        ? invoke(MySqlNumbers.class, "formatDouble", STRING, number, digits)
        : invoke(
            MySqlNumbers.class,
            "formatDecimal",
            STRING,
            WideDecimals.unroundedText(number),
            digits);
  }

  private static void definePatterns(FunctionTable table) {

    table.define(
        "regexp_like",
        2,
        3,
        a -> new RLike(operand(a.get(0), false), regex(a.get(1), a.get(2, ""))));
    table.define(
        "regexp_replace",
        3,
        6,
        a ->
            a.size() == 3
                ? new RegExpReplace(a.characters(0), regex(a.get(1), literal("")), a.characters(2))
                : invoke(
                    MySqlMatches.class,
                    "replace",
                    STRING,
                    marked(a, unmarked(a.characters(2)), 3, 5),
                    integer(a.get(4, 0))));
    table.define(
        "regexp_instr",
        2,
        6,
        a ->
            invoke(
                MySqlMatches.class,
                "position",
                INT,
                marked(a, literal(""), 2, 5),
                integer(a.get(3, 1)),
                truth(a.get(4, 0))));
    table.define(
        "regexp_substr",
        2,
        5,
        a ->
            invoke(
                MySqlMatches.class,
                "substring",
                STRING,
                marked(a, literal(""), 2, 4),
                integer(a.get(3, 1))));
  }

  /** Marks all matches for {@link MySqlMatches}, given the positions of two optional arguments. */
  private static Expression marked(
      CallArguments call, Expression replacement, int start, int flags) {
    String mark = MySqlMatches.MARK;
    return new RegExpReplace(
        unmarked(call.characters(0)),
        regex(call.get(1), call.get(flags, "")),
        concat(List.of(literal(mark + "$0" + mark), replacement, literal(mark))),
        position(call.get(start, 1)));
  }

  private static Expression unmarked(Expression text) {
    return invoke(MySqlMatches.class, "unmarked", STRING, text);
  }

  private static Expression regex(Expression pattern, Expression flags) {
    return call("javaRegex", STRING, text(pattern), text(flags));
  }

  static Expression like(
      Expression givenValue, Expression givenPattern, Expression givenEscape, boolean binary) {
    Expression value = operand(givenValue, /* binary= */ false);
    Expression pattern = operand(givenPattern, binary);
    String escape = givenEscape.foldable() ? String.valueOf(givenEscape.eval(null)) : null;
    if (escape == null || escape.length() > 1) {
      throw SqlError.INVALID_ARGUMENT.exception(
          "ESCAPE requires a constant with at most one character.");
    }
    Expression like =
        escape.isEmpty()
            ? new Like(value, spark("replace", pattern, literal("\\"), literal("\\\\")))
            : new Like(value, pattern, escape.charAt(0));
    like.setTagValue(MySqlCollations.ESCAPES_ANY_CHARACTER, true);
    return like;
  }

  /** Returns an operand of a pattern match. A binary one makes the match ignore collations. */
  private static Expression operand(Expression value, boolean binary) {
    return binary || isBinary(value)
        ? MySqlCollations.collate(cast(text(value), STRING), MySqlCollations.BINARY)
        : text(value);
  }
}
