package io.arrowraft.function.pattern;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.function.CallContext;
import io.arrowraft.function.EvaluationError;
import io.arrowraft.function.Text;
import io.arrowraft.table.DataType;
import java.util.List;
import org.junit.jupiter.api.Test;

/** All writers must count the same steps for a stored expression, to accept the same rows. */
class RegexStepsTest {
  @Test
  void stepsDoNotDependOnEarlierRows() {
    List<String> texts = List.of("ab1", "ab1", "éb\n", "xy".repeat(200), "éab12 ".repeat(50));
    for (String pattern : List.of("ab[0-9]+", "^é|b$", "(a|é)b*")) {
      Regex warm = Regex.compile(pattern);
      for (String text : texts) {
        assertThat(stepsOf(warm, text))
            .as("%s in %s", pattern, text)
            .isEqualTo(stepsOf(Regex.compile(pattern), text));
      }
      assertThat(stepsOf(warm, "x".repeat(1_000))).isGreaterThan(1_000);
    }
  }

  private static long stepsOf(Regex regex, String text) {
    StepCounter counter = new StepCounter();
    regex.matches(counter, Text.of(text), 0).replaceAll(Text.EMPTY);
    return counter.steps;
  }

  private static final class StepCounter implements CallContext {
    private long steps;

    @Override
    public DataType resultType() {
      return DataType.STRING;
    }

    @Override
    public void warn(EvaluationError condition, String message) {}

    @Override
    public void charge(long count) {
      steps += count;
    }

    @Override
    public void chargeCacheable(long count) {}

    @Override
    public void reserve(long bytes) {}
  }
}
