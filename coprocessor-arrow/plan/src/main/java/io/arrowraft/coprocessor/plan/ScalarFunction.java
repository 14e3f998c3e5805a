package io.arrowraft.coprocessor.plan;

import io.arrowraft.coprocessor.plan.function.Absolute;
import io.arrowraft.coprocessor.plan.function.BitwiseFunction;
import io.arrowraft.coprocessor.plan.function.BitwiseNot;
import io.arrowraft.coprocessor.plan.function.Coalesce;
import io.arrowraft.coprocessor.plan.function.Doubles;
import io.arrowraft.coprocessor.plan.function.Extreme;
import io.arrowraft.coprocessor.plan.function.Formula;
import io.arrowraft.coprocessor.plan.function.RowFunction;
import io.arrowraft.coprocessor.plan.function.WholeNumber;
import io.arrowraft.coprocessor.plan.function.WidthBucket;
import io.arrowraft.coprocessor.plan.function.hash.Digests;
import io.arrowraft.coprocessor.plan.function.hash.HllRegister;
import io.arrowraft.coprocessor.plan.function.text.CaseMapping;
import io.arrowraft.coprocessor.plan.function.text.Concat;
import io.arrowraft.coprocessor.plan.function.text.Like;
import io.arrowraft.coprocessor.plan.function.text.NumberText;
import io.arrowraft.coprocessor.plan.function.text.Pad;
import io.arrowraft.coprocessor.plan.function.text.Substring;
import io.arrowraft.coprocessor.plan.function.text.TextLength;
import io.arrowraft.coprocessor.plan.function.text.TextOverlay;
import io.arrowraft.coprocessor.plan.function.text.Translate;
import io.arrowraft.coprocessor.plan.function.text.Trim;
import io.arrowraft.coprocessor.plan.function.time.DateAdd;
import io.arrowraft.coprocessor.plan.function.time.DateDiff;
import io.arrowraft.coprocessor.plan.function.time.DateField;
import io.arrowraft.coprocessor.plan.function.time.DateTrunc;
import io.arrowraft.coprocessor.plan.function.time.LocalTimes;
import io.arrowraft.coprocessor.plan.function.time.ZoneConversion;
import io.arrowraft.table.DataType;
import java.math.RoundingMode;
import java.time.LocalDate;
import java.time.temporal.IsoFields;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Functions and operators of {@link Expression.Call}, each with Spark's meaning.
 *
 * <p>Comparisons: numbers compare by value (decimals of different scale too), NaN equals NaN and is
 * above all else, -0.0 equals 0.0; strings and binary compare by unsigned bytes. Arithmetic on
 * integers and decimals that leaves the result type, and division by zero, is an error under ANSI
 * and otherwise wraps (integers), or is NULL (decimals, division by zero).
 *
 * <p>The operators have evaluators of their own in the engine, for whole columns. What is asked for
 * less often is a {@link RowFunction}: one class and one line here, and the validator, the printer,
 * the engine and Spark's push-down know it.
 */
public enum ScalarFunction {
  EQUAL(1, "=", Notation.INFIX, Signatures::comparison),
  NOT_EQUAL(2, "<>", Notation.INFIX, Signatures::comparison),
  LESS(3, "<", Notation.INFIX, Signatures::comparison),
  LESS_OR_EQUAL(4, "<=", Notation.INFIX, Signatures::comparison),
  GREATER(5, ">", Notation.INFIX, Signatures::comparison),
  GREATER_OR_EQUAL(6, ">=", Notation.INFIX, Signatures::comparison),
  /** Like {@link #EQUAL}, but NULL equals NULL and the result is never NULL. */
  NULL_SAFE_EQUAL(7, "<=>", Notation.INFIX, Signatures::comparison),

  /** Two or more arguments, three-valued. */
  AND(10, "AND", Notation.INFIX, Signatures::logic),
  /** Two or more arguments, three-valued. */
  OR(11, "OR", Notation.INFIX, Signatures::logic),
  NOT(12, "NOT ", Notation.PREFIX, Signatures::negatedLogic),
  IS_NULL(13, "IS NULL", Notation.SUFFIX, Signatures::nullTest),
  IS_NOT_NULL(14, "IS NOT NULL", Notation.SUFFIX, Signatures::nullTest),
  /**
   * The first argument is one of the others, which are literals of its type. NULL if it is NULL, or
   * if it matches none of them and one of them is NULL.
   */
  IN(15, "IN", Notation.IN, Signatures::inList),
  /** A value and a {@link KeySet} as a BINARY literal: whether the set might contain the value. */
  IN_KEY_SET(200, "IN", Notation.KEY_SET, KeySet::fits),
  /**
   * A DOUBLE from 0 to below 1 that looks random and follows from the arguments alone. Of a seed
   * and a row's key it draws a sample that no retry, split or replica changes.
   */
  SAMPLE(201, "SAMPLE", Notation.CALL, Signatures::sample),

  ADD(20, "+", Notation.INFIX, Signatures::arithmetic),
  SUBTRACT(21, "-", Notation.INFIX, Signatures::arithmetic),
  MULTIPLY(22, "*", Notation.INFIX, Signatures::arithmetic),
  /** On DECIMAL, FLOAT and DOUBLE only. */
  DIVIDE(23, "/", Notation.INFIX, Signatures::division),
  /** The sign is that of the dividend. */
  REMAINDER(24, "%", Notation.INFIX, Signatures::arithmetic),
  NEGATE(25, "-", Notation.PREFIX, Signatures::negation),
  /**
   * One argument, to the type of the call: between integers and decimals, from those to FLOAT and
   * DOUBLE, FLOAT to DOUBLE, and any type to itself.
   */
  CAST(26, "CAST", Notation.CAST, Signatures::cast),

  /** On STRING, by bytes; the second argument is the raw text, no pattern. */
  STARTS_WITH(30, "STARTS_WITH", Notation.CALL, Signatures::stringMatch),
  ENDS_WITH(31, "ENDS_WITH", Notation.CALL, Signatures::stringMatch),
  CONTAINS(32, "CONTAINS", Notation.CALL, Signatures::stringMatch),

  /** Condition, value, condition, value, ..., and a last value for "else" where there is one. */
  CASE_WHEN(40, "CASE", Notation.CASE, Signatures::branches),
  /** Condition, value if true, value otherwise. */
  IF(41, "IF", Notation.CALL, Signatures::conditional),

  COALESCE(50, new Coalesce()),
  GREATEST(51, new Extreme("GREATEST", 1)),
  LEAST(52, new Extreme("LEAST", -1)),
  ABS(53, new Absolute()),
  BITWISE_AND(54, new BitwiseFunction("&", (a, b) -> a & b)),
  BITWISE_OR(55, new BitwiseFunction("|", (a, b) -> a | b)),
  BITWISE_XOR(56, new BitwiseFunction("^", (a, b) -> a ^ b)),
  BITWISE_NOT(57, new BitwiseNot()),

  CHAR_LENGTH(60, new TextLength("CHAR_LENGTH", RowFunction.Text::characters)),
  BIT_LENGTH(61, new TextLength("BIT_LENGTH", text -> Byte.SIZE * text.length())),
  SUBSTRING(62, new Substring()),
  CONCAT(63, new Concat()),

  DATE_ADD(70, new DateAdd()),
  DATE_DIFF(71, new DateDiff()),
  YEAR(72, new DateField("YEAR", LocalDate::getYear)),
  QUARTER(73, new DateField("QUARTER", date -> date.get(IsoFields.QUARTER_OF_YEAR))),
  MONTH(74, new DateField("MONTH", LocalDate::getMonthValue)),
  DAY(75, new DateField("DAY", LocalDate::getDayOfMonth)),
  DAY_OF_YEAR(76, new DateField("DAY_OF_YEAR", LocalDate::getDayOfYear)),
  /** From Monday, 1, to Sunday, 7. */
  DAY_OF_WEEK(77, new DateField("DAY_OF_WEEK", date -> date.getDayOfWeek().getValue())),
  /** That of ISO 8601. */
  WEEK(78, new DateField("WEEK", date -> date.get(IsoFields.WEEK_OF_WEEK_BASED_YEAR))),
  /** The year to which {@link #WEEK} belongs. */
  YEAR_OF_WEEK(79, new DateField("YEAR_OF_WEEK", date -> date.get(IsoFields.WEEK_BASED_YEAR))),
  TRUNC(80, new DateTrunc()),
  HOUR(81, LocalTimes.field("HOUR", 3600, 24)),
  MINUTE(82, LocalTimes.field("MINUTE", 60, 60)),
  SECOND(83, LocalTimes.field("SECOND", 1, 60)),
  DATE_OF(84, LocalTimes.date()),
  MIDNIGHT(85, LocalTimes.midnight()),
  AT_ZONE(86, new ZoneConversion()),

  UPPER(100, new CaseMapping("UPPER")),
  LOWER(101, new CaseMapping("LOWER")),
  TRIM(102, new Trim("TRIM", true, true)),
  LTRIM(103, new Trim("LTRIM", true, false)),
  RTRIM(104, new Trim("RTRIM", false, true)),
  LPAD(105, new Pad("LPAD", true)),
  RPAD(106, new Pad("RPAD", false)),
  OVERLAY(107, new TextOverlay()),
  TRANSLATE(108, new Translate()),
  LIKE(109, new Like()),
  TEXT_OF(110, new NumberText()),
  BYTES_OF(
      111,
      new Formula(
          "BYTES_OF",
          DataType.BINARY,
          (arguments, result) -> result.append(0, 0, arguments.text(0).length()),
          DataType.Kind.STRING)),

  FLOOR(120, new WholeNumber("FLOOR", RoundingMode.FLOOR)),
  CEIL(121, new WholeNumber("CEIL", RoundingMode.CEILING)),
  SIGN(122, Doubles.unary("SIGN", Math::signum)),
  SQRT(123, Doubles.unary("SQRT", Math::sqrt)),
  EXP(124, Doubles.unary("EXP", StrictMath::exp)),
  POWER(125, Doubles.binary("POWER", StrictMath::pow)),
  LN(126, Doubles.logarithm("LN", StrictMath::log)),
  LOG2(127, Doubles.logarithm("LOG2", x -> StrictMath.log(x) / StrictMath.log(2))),
  LOG10(128, Doubles.logarithm("LOG10", StrictMath::log10)),
  LOG(129, Doubles.logarithmToBase()),
  ASIN(130, Doubles.unary("ASIN", StrictMath::asin)),
  ACOS(131, Doubles.unary("ACOS", StrictMath::acos)),
  ATAN(132, Doubles.unary("ATAN", StrictMath::atan)),
  /** Takes -0.0 for 0.0. */
  ATAN2(133, Doubles.binary("ATAN2", (y, x) -> StrictMath.atan2(y + 0.0, x + 0.0))),
  ATANH(134, Doubles.unary("ATANH", x -> 0.5 * (StrictMath.log1p(x) - StrictMath.log1p(-x)))),
  DEGREES(135, Doubles.unary("DEGREES", Math::toDegrees)),
  RADIANS(136, Doubles.unary("RADIANS", Math::toRadians)),
  WIDTH_BUCKET(137, new WidthBucket()),

  MD5(150, Digests.of("MD5")),
  SHA1(151, Digests.of("SHA1")),
  SHA2(152, Digests.sha2()),
  CRC32(153, Digests.crc32()),
  HLL_REGISTER(154, new HllRegister());

  /** Which arguments a function takes, and what it then may yield. */
  @FunctionalInterface
  interface Signature {
    boolean fits(List<Expression> arguments, DataType result);
  }

  /** Where SQL writes the symbol. */
  enum Notation {
    INFIX,
    PREFIX,
    SUFFIX,
    CALL,
    CAST,
    IN,
    KEY_SET,
    CASE
  }

  private final int code;
  private final String symbol;
  private final Notation notation;
  private final Signature signature;
  private final Optional<RowFunction> rowFunction;

  ScalarFunction(int code, String symbol, Notation notation, Signature signature) {
    this.code = code;
    this.symbol = symbol;
    this.notation = notation;
    this.signature = signature;
    this.rowFunction = Optional.empty();
  }

  ScalarFunction(int code, RowFunction function) {
    this.code = code;
    this.symbol = function.name();
    this.notation = Notation.CALL;
    this.signature =
        (arguments, result) ->
            function
                .resultOf(arguments.stream().map(Expression::type).toList())
                .filter(result::equals)
                .flatMap(type -> prepare(arguments))
                .isPresent();
    this.rowFunction = Optional.of(function);
  }

  /** The number that encoded plans carry. Never changed, never reused. */
  public int code() {
    return code;
  }

  /** The function as SQL writes it. */
  String symbol() {
    return symbol;
  }

  Notation notation() {
    return notation;
  }

  /** How it is computed, unless the engine has an evaluator for whole columns. */
  public Optional<RowFunction> rowFunction() {
    return rowFunction;
  }

  /** The row function for arguments whose types it takes; empty if their constants are unfit. */
  public Optional<RowFunction> prepare(List<Expression> arguments) {
    List<Optional<Object>> constants =
        arguments.stream()
            .map(
                each ->
                    each instanceof Expression.Literal literal ? literal.value() : Optional.empty())
            .toList();
    return rowFunction.flatMap(function -> function.prepare(constants));
  }

  /** Whether a plan may call it so. */
  public boolean takes(List<Expression> arguments, DataType result) {
    return signature.fits(arguments, result);
  }

  public boolean isComparison() {
    return code <= NULL_SAFE_EQUAL.code;
  }

  public static ScalarFunction ofCode(int code) {
    return Arrays.stream(values())
        .filter(function -> function.code == code)
        .findFirst()
        .orElseThrow(
            () ->
                new PlanException(
                    PlanException.Code.UNSUPPORTED_OPERATION, "unknown function number " + code));
  }

  /** The row function to which Spark's connector expressions give this name; empty if none. */
  public static Optional<ScalarFunction> ofName(String name) {
    return Arrays.stream(values())
        .filter(each -> each.rowFunction.isPresent() && each.symbol.equals(name))
        .findFirst();
  }
}
