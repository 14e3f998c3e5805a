package io.arrowraft.cli.manual;

import io.arrowraft.client.options.ClientOptions;
import io.arrowraft.client.options.LostResponsePolicy;
import io.arrowraft.client.options.ReadPreference;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Generates the reference of the Java client's options from their records and Javadoc. */
class ClientOptionsReferenceTest {
  private static final String PAGE = "reference/client-options.md";
  private static final String MODULE = "kv-cluster/client/types";
  private static final ClientOptions DEFAULTS = ClientOptions.of("127.0.0.1:2379");
  private static final List<String> HEADER = List.of("Option", "Type", "Default", "Description");

  /**
   * Returns the default instances of {@code ClientOptions} and of each option record nested in it.
   */
  static Stream<Object> defaults() throws ReflectiveOperationException {
    List<Object> records = new ArrayList<>(List.of(DEFAULTS));
    for (RecordComponent component : ClientOptions.class.getRecordComponents()) {
      if (component.getType().isRecord()
          && component.getType().getPackage().equals(ClientOptions.class.getPackage())) {
        records.add(component.getAccessor().invoke(DEFAULTS));
      }
    }
    return records.stream();
  }

  @ParameterizedTest
  @MethodSource("defaults")
  void optionsAreUpToDate(Object defaults) throws Exception {
    SourceComments comments = new SourceComments(MODULE, defaults.getClass());
    List<List<String>> rows = new ArrayList<>();
    for (RecordComponent component : defaults.getClass().getRecordComponents()) {
      if (!component.getType().isRecord()) {
        rows.add(row(component, defaults, comments));
      }
    }
    Manual.assertGenerated(PAGE, defaults.getClass().getSimpleName(), Manual.table(HEADER, rows));
  }

  @Test
  void tlsOptionsAreUpToDate() throws Exception {
    Object security = DEFAULTS.security();
    SourceComments comments = new SourceComments("kv-cluster/base/runtime", security.getClass());
    List<List<String>> rows = new ArrayList<>();
    for (RecordComponent component : security.getClass().getRecordComponents()) {
      // The other components apply only to servers.
      if (component.getName().endsWith("Path")) {
        rows.add(row(component, security, comments));
      }
    }
    Manual.assertGenerated(PAGE, "SecurityOptions", Manual.table(HEADER, rows));
  }

  @ParameterizedTest
  @ValueSource(classes = {LostResponsePolicy.class, ReadPreference.class})
  void enumValuesAreUpToDate(Class<? extends Enum<?>> type) throws IOException {
    SourceComments comments = new SourceComments(MODULE, type);
    List<List<String>> rows =
        Arrays.stream(type.getEnumConstants())
            .map(value -> List.of("`" + value.name() + "`", comments.ofConstant(value)))
            .toList();
    Manual.assertGenerated(
        PAGE, type.getSimpleName(), Manual.table(List.of("Value", "Description"), rows));
  }

  private static List<String> row(RecordComponent component, Object owner, SourceComments comments)
      throws ReflectiveOperationException {
    String name = component.getName();
    return List.of(
        "`" + name + "`",
        "`" + component.getType().getSimpleName() + "`",
        name.equals("pdAddresses")
            ? "required"
            : format(name, component.getAccessor().invoke(owner)),
        comments.ofParameter(name));
  }

  private static String format(String name, Object value) {
    if (value instanceof Duration duration) {
      long millis = duration.toMillis();
      if (millis % 60_000 == 0) {
        return duration.toMinutes() + " min";
      }
      return millis % 1_000 == 0 ? duration.toSeconds() + " s" : millis + " ms";
    }
    if (value instanceof Number number && name.matches(".*[bB]ytes.*")) {
      long bytes = number.longValue();
      if (bytes % (1 << 20) == 0) {
        return (bytes >> 20) + " MiB";
      }
      return bytes % (1 << 10) == 0 ? (bytes >> 10) + " KiB" : bytes + " bytes";
    }
    return value.equals("") || value.equals(Map.of()) ? "empty" : "`" + value + "`";
  }
}
