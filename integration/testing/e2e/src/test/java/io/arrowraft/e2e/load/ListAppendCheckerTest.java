package io.arrowraft.e2e.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.e2e.load.ListAppendChecker.Anomaly;
import io.arrowraft.e2e.load.ListTransaction.Append;
import io.arrowraft.e2e.load.ListTransaction.Kind;
import io.arrowraft.e2e.load.ListTransaction.Outcome;
import io.arrowraft.e2e.load.ListTransaction.Read;
import io.arrowraft.e2e.load.ListTransaction.Step;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Plants anomalies in small histories. Semicolons separate the transactions. {@code x+1} appends to
 * the list x, {@code x=12} reads [1, 2], and {@code x!12} reads it with a lock. A transaction is
 * pessimistic and committed unless it names another kind or outcome, and concurrent with all others
 * unless it has a time such as {@code @2}.
 */
class ListAppendCheckerTest {
  @ParameterizedTest(name = "{0}: {1}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          G0                     | x+1 y+1; x+2 y+2                        | x=12 y=21
          G0                     | x+1 x+3; x+2                            | x=123
          G0-realtime            | @1 x+1; @2 x+2                          | x=21
          G1a                    | FAILED x+1                              | x=1
          G1a                    | FAILED x+1; x=1                         | x=
          G1a                    | UNKNOWN x+1; x=1                        | x=
          G1b                    | x+1 x+2; x=1                            | x=12
          G1c                    | x+1 y=1; y+1 x=1                        | x=1 y=1
          G1c                    | x=1 x+1                                 | x=1
          G1c-realtime           | @1 x=1; @2 x+1                          | x=1
          G-single               | x+1 y+1; x=1 y=                         | x=1 y=1
          G-single               | x+1 y+1; FAILED x=1 y=                  | x=1 y=1
          G-single               | UNKNOWN x+1 y+1; x=1 y=                 | x=1 y=1
          G-single               | x+1 y+1; STALE x=1 y=                   | x=1 y=1
          G-single               | x+1; x! x+2                             | x=12
          G-single               | x+1 y+1; x+2; x=12 y=                   | x=12 y=1
          G-single-realtime      | @1 x+1; @2 y+1; x= y=1                  | x=1 y=1
          G-nonadjacent          | x+1; y+1; x=1 y=; x= y=1                | x=1 y=1
          G-nonadjacent-realtime | @1 y+1; @2 x=; x+1; x=1 y=              | x=1 y=1
          G2-item                | x! y+1; y! x+1                          | x=1 y=1
          stale read             | @1 x+1; @2 x=                           | x=1
          stale read             | @1 x+1; @2 POINT_READ x=                | x=1
          stale read             | UNKNOWN x+1; @1 x=1; @2 POINT_READ x=   | x=1
          lost append            | x+1; x+2                                | x=2
          lost append            | UNKNOWN x+1 y+1                         | x=1
          duplicate append       | x+1                                     | x=11
          unwritten element      | x+1                                     | x=12
          incompatible order     | x+1; x+2; x=2                           | x=12
          incompatible order     | x+1; x+2 x=2                            | x=12
          internal               | x+1 x=                                  | x=1
          internal               | x+1 x+2                                 | x=21
          internal               | x+1; x= x=1                             | x=1
          """)
  void reportsPlantedAnomaly(String name, String history, String lists) {
    assertThat(check(history, lists).anomalies()).extracting(Anomaly::name).containsExactly(name);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          write skew                     | x= y+1; y= x+1                        | x=1 y=1
          stale snapshot                 | @1 x+1; @2 STALE x=                   | x=1
          append to a newer version      | x+1 y+1; x= x+2 x=12 y=               | x=12 y=1
          locking read of a newer version| x+1; x= x!1 x=                        | x=1
          lock lost before a failure     | x+1 y+1; FAILED x! y!1                | x=1 y=1
          commit after the client's error| @1 UNKNOWN x+1; @2 x=; @3 x=1         | x=1
          point read has no snapshot     | @1 y+1; @2 POINT_READ x=; x+1; x=1 y= | x=1 y=1
          """)
  void acceptsPermittedHistory(String name, String history, String lists) {
    assertThat(check(history, lists).anomalies()).as(name).isEmpty();
  }

  @Test
  void countsUnknownOutcomesThatTookEffect() {
    assertThat(check("UNKNOWN x+1; UNKNOWN x+2; x+3", "x=23").unknownThatTookEffect()).isOne();
  }

  private static ListAppendChecker check(String history, String lists) {
    Map<Long, List<Integer>> finalLists = new HashMap<>();
    for (Step step : parse(lists).steps()) {
      finalLists.put(step.key(), ((Read) step).elements());
    }
    return new ListAppendChecker(
        Arrays.stream(history.split("; ", -1)).map(ListAppendCheckerTest::parse).toList(),
        finalLists);
  }

  private static ListTransaction parse(String text) {
    Kind kind = Kind.PESSIMISTIC;
    Outcome outcome = Outcome.COMMITTED;
    long invoked = 0;
    long completed = 10;
    List<Step> steps = new ArrayList<>();
    for (String word : text.split(" ", -1)) {
      if (word.startsWith("@")) {
        invoked = Long.parseLong(word.substring(1));
        completed = invoked;
      } else if (word.matches("FAILED|UNKNOWN")) {
        outcome = Outcome.valueOf(word);
      } else if (word.matches("[A-Z_]+")) {
        kind = Kind.valueOf(word);
      } else {
        List<Integer> digits = word.chars().skip(2).mapToObj(digit -> digit - '0').toList();
        steps.add(
            word.charAt(1) == '+'
                ? new Append(word.charAt(0), digits.get(0))
                : new Read(word.charAt(0), digits, word.charAt(1) == '!'));
      }
    }
    return new ListTransaction(kind, invoked, completed, outcome, steps);
  }
}
