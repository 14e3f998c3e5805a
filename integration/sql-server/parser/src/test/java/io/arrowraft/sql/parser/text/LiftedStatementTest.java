package io.arrowraft.sql.parser.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class LiftedStatementTest {
  /** Gives every placeholder the same number. */
  private record Argument(int value) implements LiftedStatement.InlineValues {
    @Override
    public Optional<String> string(ValueSource source) {
      return Optional.empty();
    }

    @Override
    public Optional<String> number(ValueSource source) {
      return Optional.of(Integer.toString(value));
    }
  }

  private static LiftedStatement lift(String sql, int argument) {
    return LiftedStatement.of(SqlText.parse(sql), new Argument(argument)).next();
  }

  private static String key(String sql) {
    return lift(sql, 0).key();
  }

  @Test
  void liftsOperandsButKeepsLabelsAndPositions() {
    assertThat(lift("SELECT a + 1, @v FROM t WHERE b = -2 AND c = ? ORDER BY 1", 0).slots())
        .extracting(LiftedStatement.Slot::source)
        .containsExactly(
            new ValueSource.Variable("@v"),
            new LiteralValue.Int(-2),
            new ValueSource.Placeholder(0, LiteralValue.NULL));
  }

  @Test
  void spacesMatterOnlyInTheSelectList() {
    assertThat(key("SELECT a+1 FROM t WHERE b=1"))
        .isEqualTo(key("SELECT a+1 FROM t /* c */ WHERE b = 2"))
        .isNotEqualTo(key("SELECT a + 1 FROM t WHERE b=1"));
  }

  @Test
  void argumentOfLimitIsPartOfTheKey() {
    assertThat(lift("TABLE t LIMIT ?", 1).key()).isNotEqualTo(lift("TABLE t LIMIT ?", 2).key());
  }

  @Test
  void padsLongListsToAPowerOfTwo() {
    assertThat(key("DELETE FROM t WHERE a IN (1, 2, 3, 4, 5)"))
        .isEqualTo(key("DELETE FROM t WHERE a IN (1, 2, 3, 4, 5, 6, 7, 8)"));
  }

  @Test
  void liftsEachRowOfAnInsertSeparately() {
    assertThat(LiftedStatement.of(SqlText.parse("INSERT t VALUES (1), (NULL)"), new Argument(0)))
        .toIterable()
        .extracting(LiftedStatement::key)
        .hasSize(2)
        .containsOnly(key("INSERT t VALUES (?)"));
  }
}
