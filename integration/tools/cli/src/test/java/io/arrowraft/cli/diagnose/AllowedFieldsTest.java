package io.arrowraft.cli.diagnose;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AllowedFieldsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          store   | Store 1 changed from Up to Down.         | Store 1 changed from Up to Down.
          ddl     | Altered table hr.pay: added column ssn.  | Altered table ?
          setting | Set schedule.leader-schedule-limit to 4. | Set schedule.leader-schedule-limit to 4.
          setting | Set log.x to 2ms on store 4.             | Set log.x to 2ms on store 4.
          setting | Set schedule.primary-zone to secret.     | Set schedule.primary-zone?
          setting | Reset schedule.primary-zone.             | Reset schedule.primary-zone.
          setting | Changed rule/hr/pay.                     | Changed rule?
          future  | Anything else.                           | ?
          """)
  void eventsKeepNoNamesOfTablesOrRules(String kind, String text, String expected) {
    ObjectNode page = JsonNodeFactory.instance.objectNode();
    page.putObject("events").putArray("items").addObject().put("kind", kind).put("text", text);

    assertThat(AllowedFields.events(page)).isEqualTo("1970-01-01T00:00:00Z " + expected + "\n");
  }
}
