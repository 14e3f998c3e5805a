package io.arrowraft.runtime.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.runtime.TimeSource;
import io.arrowraft.runtime.security.AuditLog.Actor;
import io.arrowraft.runtime.security.AuditLog.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class AuditLogTest {
  private final List<String> lines = new ArrayList<>();
  private final AuditLog log =
      new AuditLog(
          new TimeSource() {
            @Override
            public long nanos() {
              return 0;
            }

            @Override
            public long wallMillis() {
              return 1_000;
            }
          },
          lines::add);

  @Test
  void userNameCannotForgeALineOrAField() {
    log.record(new Actor("a\"\n", "host:1"), "login", Outcome.DENIED, "");

    assertThat(lines)
        .containsExactly(
            "{\"time\":\"1970-01-01T00:00:01Z\",\"outcome\":\"denied\",\"user\":\"a\\\"\\u000a\","
                + "\"address\":\"host:1\",\"action\":\"login\"}");
  }

  @Test
  void floodOfDenialsIsCountedAndHidesNeitherChangesNorOtherUsers() {
    for (int i = 0; i < 1_000; i++) {
      log.record(new Actor("flood", ""), "get", Outcome.DENIED, "");
    }
    log.record(new Actor("other", ""), "get", Outcome.DENIED, "");
    log.record(new Actor("flood", ""), "drop", Outcome.SUCCEEDED, "");
    log.close();

    assertThat(lines).hasSize(23);
    assertThat(lines.get(20)).contains("other");
    assertThat(lines.get(21)).contains("drop");
    assertThat(lines.get(22)).endsWith("\"user\":\"flood\",\"suppressed\":980}");
  }

  @Test
  void denialsOfManyUsersAndLongFieldsAreLimited() {
    for (int i = 0; i < 1_000; i++) {
      log.record(new Actor("user" + i, ""), "x".repeat(3_000), Outcome.DENIED, "");
    }
    log.close();

    assertThat(lines).hasSize(201).allMatch(line -> line.length() < 2_200);
    assertThat(lines.get(200)).endsWith("\"user\":\"*\",\"suppressed\":800}");
  }
}
