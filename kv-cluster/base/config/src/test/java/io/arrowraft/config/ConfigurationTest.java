package io.arrowraft.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigurationTest {
  /** One setting of each type. */
  public static final class Example {
    public static final Setting<Long> CACHE =
        Setting.size("storage.cache.capacity", "half", values -> values.machine().memoryBytes() / 2)
            .range("1MiB", "1TiB")
            .online()
            .description("Cache.");
    public static final Setting<Long> BUFFER =
        Setting.size("storage.buffer-size", "a quarter", values -> values.get(CACHE) / 4)
            .description("Buffer.");
    public static final Setting<Duration> TIMEOUT =
        Setting.duration("timeout", "10s").online().description("Timeout.");
    public static final Setting<Integer> THREADS =
        Setting.integer("pool.threads", 2).range(1, 64).description("Threads.");
    public static final Setting<Double> RATIO = Setting.number("ratio", 0.5).description("Ratio.");
    public static final Setting<Boolean> ENABLED = Setting.flag("enabled", true).description("On.");
    public static final Setting<String> PATH = Setting.string("path", "").description("Path.");
    public static final Setting<List<String>> HOSTS = Setting.list("hosts").description("Hosts.");
    public static final Setting<Map<String, String>> LABELS =
        Setting.labels("labels").description("Labels.");
    public static final Relation FITS = Relation.atMost(BUFFER, CACHE);

    private Example() {}
  }

  private static final SettingCatalog CATALOG = SettingCatalog.of("a server", Example.class);
  private final Configuration defaults = CATALOG.defaults(MachineResources.REFERENCE);

  @Test
  void readsEveryTypeFromToml() {
    Configuration values =
        fromToml(
            """
            timeout = "1h30m"
            ratio = 1
            enabled = false
            path = 'C:\\data'
            hosts = ["a:1", "b:2"]
            labels = { zone = "a" }
            pool.threads = 8
            [storage.cache]
            capacity = "1.5GB"
            """);

    assertThat(values.get(Example.TIMEOUT)).isEqualTo(Duration.ofMinutes(90));
    assertThat(values.get(Example.RATIO)).isEqualTo(1.0);
    assertThat(values.get(Example.ENABLED)).isFalse();
    assertThat(values.get(Example.PATH)).isEqualTo("C:\\data");
    assertThat(values.get(Example.HOSTS)).containsExactly("a:1", "b:2");
    assertThat(values.get(Example.LABELS)).isEqualTo(Map.of("zone", "a"));
    assertThat(values.get(Example.THREADS)).isEqualTo(8);
    assertThat(values.get(Example.CACHE)).isEqualTo(1536L << 20);

    String written = ConfigFile.format("Comment.", values.values(SettingSource.FILE));
    assertThat(ConfigJson.tree(fromToml(written))).isEqualTo(ConfigJson.tree(values));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          storage.cache.capacty = "1GiB"     | did you mean storage.cache.capacity?
          storage.threads = 4                | did you mean pool.threads?
          buffer = "1MiB"                    | did you mean storage.buffer-size?
          [nothing]                          | 'nothing' is not a setting of a server; `arrowraft config
          storage = 5                        | 'storage' is not a setting
          pool.threads = 0                   | Invalid value '0' for pool.threads: expected 1 to 64.
          pool.threads = 4294967298          | '4294967298' for pool.threads: expected 1 to 64.
          pool.threads = 2.5                 | '2.5' for pool.threads: expected a whole number
          pool.threads = [1]                 | '[1]' for pool.threads: expected a whole number
          pool.threads.max = 1               | for pool.threads: expected a whole number
          timeout = 10                       | '10' for timeout: expected a duration, such as
          timeout = "-1s"                    | expected a duration
          timeout = ""                       | expected a duration
          timeout = "9999999999999999999d"   | expected a duration
          timeout = "99999999d"              | expected 0s to 876000h
          storage.cache.capacity = 512       | '512' for storage.cache.capacity: expected 1MiB to 1TiB
          storage.cache.capacity = "99999PB" | expected a size
          storage.cache.capacity = 1GiB      | Invalid TOML near line 1
          ratio = nan                        | expected a number
          enabled = "yes"                    | expected true or false
          path = 7                           | '7' for path: expected a string
          hosts = ["a,b"]                    | expected strings that contain no comma
          labels = "zone=a,zone=b"           | expected key=value pairs with distinct keys
          """)
  void reportsInvalidValueWithRemedy(String toml, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> fromToml(toml))
        .withMessageContaining(message);
  }

  @Test
  void reportsEveryErrorOfAFileWithItsPath(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("a.toml");
    Files.writeString(file, "timeuot = '1s'\n'pool.threads' = 1\npool.threads = 2");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> ConfigFile.read(CATALOG, file))
        .withMessage(
            "%1$s: 'timeuot' is not a setting of a server; did you mean timeout?\n"
                + "%1$s: pool.threads is given twice. Remove one of the values.",
            file);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ConfigFile.read(CATALOG, directory.resolve("b.toml")))
        .withMessageContaining("b.toml does not exist");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ConfigFile.read(CATALOG, directory))
        .withMessageContaining("Expected a regular file");
  }

  @Test
  void precedenceDependsOnTheSourceAndNotOnTheOrderOfCalls() {
    Configuration values =
        defaults
            .with(SettingChange.of(Example.TIMEOUT, "3s"))
            .with(SettingSource.COMMAND_LINE, Map.of("timeout", "2s"))
            .with(SettingSource.FILE, Map.of("timeout", "1s"));
    assertThat(values.text(Example.TIMEOUT)).isEqualTo("3s");

    Configuration reset = values.with(new SettingChange(Map.of(), Set.of("timeout")));

    JsonNode shown = ConfigJson.details(reset).get(CATALOG.settings().indexOf(Example.TIMEOUT));
    assertThat(shown.get("value").asText()).isEqualTo("2s");
    assertThat(shown.get("source").asText()).isEqualTo("command line");
    assertThat(shown.get("default").asText()).isEqualTo("10s");
  }

  @Test
  void derivedDefaultsFollowTheMachineAndOtherSettings() {
    assertThat(CATALOG.defaults(new MachineResources(64L << 30, 8)).text(Example.BUFFER))
        .isEqualTo("8GiB");
    assertThat(defaults.with(Example.CACHE, 1L << 30).text(Example.BUFFER)).isEqualTo("256MiB");
  }

  @Test
  void rejectsOnlineChangeThatViolatesConstraintOrTargetsStaticSetting() {
    Configuration values = fromToml("storage.buffer-size = '1GiB'");

    assertThatIllegalArgumentException()
        .isThrownBy(() -> values.with(SettingChange.of(Example.CACHE, "2MiB")))
        .withMessage(
            "storage.buffer-size (1GiB, source: file) must not be greater than"
                + " storage.cache.capacity (2MiB, source: online). Change one of them.");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> values.with(SettingChange.of(Example.THREADS, "3")))
        .withMessageContaining("pool.threads cannot be changed online");
  }

  private Configuration fromToml(String toml) {
    return defaults.with(SettingSource.FILE, ConfigFile.parse(CATALOG, toml));
  }
}
