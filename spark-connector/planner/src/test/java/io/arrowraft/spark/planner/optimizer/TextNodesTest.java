package io.arrowraft.spark.planner.optimizer;

import static io.arrowraft.coprocessor.plan.Expression.column;
import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.coprocessor.plan.Expression.Call;
import io.arrowraft.coprocessor.plan.LibraryCallee;
import io.arrowraft.function.CallEnvironment;
import io.arrowraft.function.CallSignature;
import io.arrowraft.function.Text;
import io.arrowraft.function.value.ValueCall;
import io.arrowraft.keys.Bytes;
import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.spark.planner.pushdown.FunctionCallTranslator;
import io.arrowraft.spark.planner.pushdown.NotPushableException;
import io.arrowraft.spark.planner.pushdown.PlanningSession;
import io.arrowraft.spark.planner.pushdown.TikvExpressions;
import io.arrowraft.table.DataType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.spark.sql.catalyst.analysis.FunctionRegistry;
import org.apache.spark.sql.catalyst.expressions.BoundReference;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.Literal$;
import org.apache.spark.sql.catalyst.expressions.RuntimeReplaceable;
import org.apache.spark.unsafe.types.UTF8String;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares the translations of string functions with Catalyst's evaluation, on generated inputs.
 */
final class TextNodesTest {
  private static final List<String> CHARACTERS =
      words("a a a b A 1 / é 漢 😀 \u212a \n \r \u2028 % _ abcdefgh");
  private static final List<String> CLASSES =
      words("a a b k é 😀 . . \\d \\w \\W \\s \\n [ab] [^a] [a-z&&[^b]] \\p{Lower}");
  private static final List<String> ZERO_WIDTH = words("^ $ \\A \\z \\Z | | (?i) (?s) (?m) (?d)");
  private static final List<String> QUANTIFIERS = words("* + ? *? +? ?? {2} {0} {1,3} {2,}");

  private final Random random = new Random(1);

  @ParameterizedTest
  @ValueSource(
      strings = {
        "concat text text",
        "concat bytes bytes",
        "concat_ws short text text",
        "length text",
        "length bytes",
        "octet_length text",
        "bit_length bytes",
        "substring text int int",
        "substring bytes int int",
        "substring bytes int",
        "substring_index text short int",
        "split_part text short int",
        "replace text short short",
        "instr text short",
        "locate short text int",
        "reverse text",
        "hex text",
        "hex long",
        "unhex short",
        "lpad text int short",
        "rpad text int short",
        "overlay text short int int",
        "translate text short short",
        "btrim text short",
        "upper text",
        "lower text",
        "like text like",
        "rlike text regex",
        "regexp_extract text regex group",
        "regexp_replace text regex replacement"
      })
  void returnsSparksResults(String signature) {
    List<String> words = words(signature);
    int calls = signature.contains("regex") ? 1_500 : 150;
    int pushed = 0;
    for (int i = 0; i < calls; i++) {
      pushed += compare(words.get(0), words.subList(1, words.size())) ? 1 : 0;
    }
    assertThat(pushed).isGreaterThan(calls / 5);
  }

  /**
   * The first argument is a column, and the others are constants. Returns whether the call is
   * pushed.
   */
  private boolean compare(String function, List<String> kinds) {
    List<Expression> arguments = new ArrayList<>(kinds.stream().map(this::literal).toList());
    var columnType = arguments.get(0).dataType();
    arguments.set(0, Trees.attribute("c", columnType, true));
    Call pushed;
    try {
      pushed = translate(call(function, arguments));
    } catch (NotPushableException declined) {
      return false;
    }
    CallSignature signature = signatureOf(pushed);
    ValueCall prepared = ValueCall.of(((LibraryCallee) pushed.function()).name(), signature);
    Object[] values = signature.constants().stream().map(value -> value.orElse(null)).toArray();
    arguments.set(0, new BoundReference(0, columnType, true));
    Expression expected = call(function, arguments);
    for (int row = 0; row < 10; row++) {
      Object value = literal(kinds.get(0)).value();
      values[0] = libraryValue(value);
      assertThat(prepared.evaluate(CallEnvironment.DETACHED, values))
          .as("%s on '%s'", expected, value)
          .isEqualTo(libraryValue(expected.eval(new GenericInternalRow(new Object[] {value}))));
    }
    return true;
  }

  private static Expression call(String function, List<Expression> arguments) {
    Expression call =
        FunctionRegistry.expressions()
            .apply(function)
            ._2()
            .apply(Trees.seq(List.copyOf(arguments)));
    return call instanceof RuntimeReplaceable shorthand ? shorthand.replacement() : call;
  }

  private static Call translate(Expression call) {
    return (Call)
        new CatalystExpressions(
                (column, asBytes) -> column(0, TikvExpressions.type(column.dataType())),
                new FunctionCallTranslator(PlanningSession.current()))
            .translate(call);
  }

  private static CallSignature signatureOf(Call call) {
    List<DataType> types = new ArrayList<>();
    List<Optional<Object>> constants = new ArrayList<>();
    for (var argument : call.arguments()) {
      types.add(argument.type());
      constants.add(
          argument instanceof io.arrowraft.coprocessor.plan.Expression.Literal constant
              ? constant.value().map(TextNodesTest::libraryValue)
              : Optional.empty());
    }
    return new CallSignature(types, constants, call.type());
  }

  /** A string becomes a slice of a longer array, as in a store. */
  private static Object libraryValue(Object value) {
    if (value instanceof String || value instanceof UTF8String) {
      Text padded = Text.of("a" + value + "a");
      return padded.slice(1, padded.length() - 1);
    } else if (value instanceof Integer number) {
      return number.longValue();
    }
    return value instanceof Bytes bytes ? bytes.toByteArray() : value;
  }

  private Literal literal(String kind) {
    Object value =
        switch (kind) {
          case "text" -> repeated(CHARACTERS, 8);
          case "short" -> repeated(CHARACTERS.subList(0, 10), 2);
          case "bytes" -> Text.of(repeated(CHARACTERS, 3)).toBytes();
          case "int" ->
              random.nextInt(10) > 0
                  ? random.nextInt(-4, 9)
                  : any(List.of(Integer.MIN_VALUE, Integer.MAX_VALUE));
          case "long" -> random.nextLong() >> random.nextInt(Long.SIZE);
          case "like" -> repeated(words("a é % % _ \\% \\"), 4);
          case "regex" -> regex(1) + "(" + regex(2) + ")" + regex(1);
          case "group" -> random.nextInt(3);
          default -> repeated(words("x é 1 $0 $1 $1 $2 \\$ $"), 2);
        };
    Literal literal = Literal$.MODULE$.apply(value);
    return random.nextInt(30) == 0 ? new Literal(null, literal.dataType()) : literal;
  }

  private String regex(int depth) {
    StringBuilder regex = new StringBuilder();
    for (int items = random.nextInt(3); items > 0; items--) {
      int choice = random.nextInt(depth == 0 ? 4 : 5);
      if (choice == 0) {
        regex.append(any(ZERO_WIDTH));
      } else {
        regex
            .append(choice < 4 ? any(CLASSES) : any(words("( (?:")) + regex(depth - 1) + ")")
            .append(repeated(QUANTIFIERS, 1));
      }
    }
    return regex.toString();
  }

  private String repeated(List<String> choices, int max) {
    return Stream.generate(() -> any(choices))
        .limit(random.nextInt(max + 1))
        .collect(Collectors.joining());
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static List<String> words(String text) {
    return List.of(text.split(" ", -1));
  }
}
