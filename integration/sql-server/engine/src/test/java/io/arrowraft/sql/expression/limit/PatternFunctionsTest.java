package io.arrowraft.sql.expression.limit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.arrowraft.spark.planner.catalyst.Trees;
import io.arrowraft.sql.error.SqlException;
import java.util.List;
import java.util.Random;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.BoundReference;
import org.apache.spark.sql.catalyst.expressions.Expression;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.expressions.Like;
import org.apache.spark.sql.catalyst.expressions.LikeAny;
import org.apache.spark.sql.catalyst.expressions.Literal;
import org.apache.spark.sql.catalyst.expressions.NotLikeAll;
import org.apache.spark.sql.catalyst.expressions.RLike;
import org.apache.spark.sql.catalyst.expressions.RegExpExtractAll;
import org.apache.spark.sql.catalyst.expressions.RegExpInStr;
import org.apache.spark.sql.catalyst.expressions.RegExpReplace;
import org.apache.spark.sql.catalyst.expressions.StringSplit;
import org.apache.spark.sql.catalyst.expressions.StringToMap;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StringType$;
import org.apache.spark.unsafe.types.UTF8String;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the functions with patterns to Spark's own, which use Java's regular expressions. */
final class PatternFunctionsTest {
  private static final List<String> CHARACTERS =
      List.of(
          ("a;b;A;é;É;k;1; ;.;.;];};-;\\.;\\d;\\w;\\W;\\s;\\S;\\h;\\v;\\n;\\r;\\x41;\\u00e9;\\0141;\\cJ;"
                  + "\\p{L};\\pL;\\P{Lu};\\p{Alpha};\\p{IsLatin};[ab];[^a];[]a];[^]a];[a-z&&[^b]];"
                  + "[[:alpha:]];[a[b]];[\\]\\d];[\\Q]\\E];\\Q.\\E;\u1c80")
              .split(";", -1));
  private static final List<String> ZERO_WIDTH =
      List.of(
          "^ $ $ \\A \\z \\Z \\b \\B (?i) (?iu) (?s) (?m) (?d) (?U) (?-i) (?U-u)".split(" ", -1));
  private static final List<String> QUANTIFIERS =
      List.of(",,,,,*,+,?,*?,+?,??,{2},{0}".split(",", -1));
  private static final List<String> TEXT =
      List.of("a;a;b;A;é;É;\u212a;1;٣; ;\n;\n;\r;\u000b;\u2028;.;];:;_;%".split(";", -1));

  private final Random random = new Random(1);
  private int compared;

  @Test
  void returnsSparksResults() {
    compare(600);
  }

  @Test
  @Tag("nightly")
  void returnsSparksResultsForManyPatterns() {
    compare(20_000);
  }

  private void compare(int patterns) {
    for (int i = 0; i < patterns; i++) {
      DataType type = i % 5 == 0 ? StringType$.MODULE$.apply("UTF8_LCASE") : DataTypes.StringType;
      Expression text = new BoundReference(0, type, true);
      Expression regex = literal((i % 2 == 0 ? "" : "(a|)") + pattern(2));
      UTF8String like = UTF8String.fromString(repeated(List.of("a", "É", "%", "_", "\\%"), 5));
      List<UTF8String> likes = List.of(like, UTF8String.fromString("%b"));
      for (Expression call :
          List.of(
              new RLike(text, regex),
              new RegExpInStr(text, regex),
              new RegExpExtractAll(text, regex, number(i % 2)),
              new RegExpReplace(text, regex, literal("<$" + i % 2 + "\\$>"), number(1 + i % 3)),
              new StringSplit(text, regex, number(i % 4 - 1)),
              new StringToMap(text, literal("#"), regex),
              new Like(text, new Literal(like, type), '\\'),
              new LikeAny(text, Trees.seq(likes)),
              new NotLikeAll(text, Trees.seq(likes)))) {
        compare(call);
      }
    }
    assertThat(compared).as("results that were not rejected").isGreaterThan(patterns * 60);
  }

  private void compare(Expression call) {
    Expression limited = new BoundedCall(call);
    try (ValueBudget budget = ValueBudget.withoutStatement()) {
      for (int i = 0; i < 8; i++) {
        String text = repeated(TEXT, 6);
        InternalRow row = new GenericInternalRow(new Object[] {UTF8String.fromString(text)});
        Object actual;
        try {
          actual = budget.apply(() -> limited.eval(row));
        } catch (SqlException rejected) {
          assertThat(rejected.getMessage()).containsAnyOf("flag", "can be empty");
          continue;
        }
        compared++;
        assertThat(String.valueOf(actual))
            .as("%s on %s", call, text.chars().mapToObj(Integer::toHexString).toList())
            .isEqualTo(String.valueOf(call.eval(row)));
      }
    }
  }

  private String pattern(int depth) {
    StringBuilder pattern = new StringBuilder();
    for (int items = random.nextInt(4); items > 0; items--) {
      switch (random.nextInt(depth == 0 ? 6 : 8)) {
        case 0 -> pattern.append(any(ZERO_WIDTH));
        case 1 -> pattern.append(random.nextBoolean() ? "|" : "a{1,2}");
        case 6, 7 ->
            pattern.append(
                any(List.of("(", "(?:", "(?i:")) + pattern(depth - 1) + ")" + any(QUANTIFIERS));
        default -> pattern.append(any(CHARACTERS)).append(any(QUANTIFIERS));
      }
    }
    return pattern.toString();
  }

  private String any(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private String repeated(List<String> choices, int max) {
    StringBuilder text = new StringBuilder();
    for (int count = random.nextInt(max + 1); count > 0; count--) {
      text.append(any(choices));
    }
    return text.toString();
  }

  private static Expression literal(String text) {
    return new Literal(UTF8String.fromString(text), DataTypes.StringType);
  }

  private static Expression number(int value) {
    return new Literal(value, DataTypes.IntegerType);
  }

  @Test
  void countsASupplementaryCharacterOnce() {
    Expression call =
        new RegExpReplace(literal("😀a😀b"), literal("(?<face>[^a])(b)"), literal("$2${face}"));
    assertThat(new BoundedCall(call).eval(null)).hasToString("😀ab😀");
  }

  @Test
  void rejectsWhatAnAutomatonCannotMatch() {
    for (String regex :
        List.of(
            "(a)\\1",
            "(?<n>a)\\k<n>",
            "a(?=b)",
            "a(?!b)",
            "(?<=a)b",
            "(?<!a)b",
            "(?>a)",
            "a*+",
            "(?x)a b",
            "\\Ga",
            "\\X",
            "a{2}{3}",
            "a{1001}",
            "(a{200}){200}",
            "^*",
            "*a",
            "(",
            "(".repeat(200) + ")".repeat(200),
            "[" + "漢".repeat(10_000) + "]",
            "a".repeat(30_000))) {
      assertThatThrownBy(() -> new BoundedCall(new RLike(literal("a"), literal(regex))).eval(null))
          .as(regex)
          .isInstanceOf(SqlException.class)
          .hasMessageStartingWith("The regular expression is invalid");
    }
  }
}
