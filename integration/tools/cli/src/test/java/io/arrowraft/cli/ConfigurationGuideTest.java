package io.arrowraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.arrowraft.config.ConfigFile;
import io.arrowraft.config.ConfigJson;
import io.arrowraft.config.Configuration;
import io.arrowraft.config.MachineResources;
import io.arrowraft.config.Setting;
import io.arrowraft.config.SettingSource;
import io.arrowraft.embedded.ClusterConfig;
import io.arrowraft.pd.settings.PdSettings;
import io.arrowraft.server.settings.StoreSettings;
import io.arrowraft.testkit.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the examples of the configuration guide, and checks the templates. */
class ConfigurationGuideTest {
  private static final Path GUIDE =
      SourceTree.resolve("integration/docs/operations/configuration.md");

  @TempDir private Path directory;

  /**
   * The guide shows excerpts of command output. Their lines must appear in the real output, in the
   * same order.
   */
  @Test
  void examplesPrintWhatTheGuideShows() throws IOException {
    for (String toml : blocks("toml")) {
      Files.writeString(directory.resolve(toml.substring(2, toml.indexOf('\n'))), toml);
    }
    String[] examples = String.join("", blocks("console")).split("(?m)^\\$ \\./arrowraft ");
    assertThat(examples).hasSizeGreaterThan(10);
    try (OneStoreCluster cluster = new OneStoreCluster(directory)) {
      for (String example : List.of(examples).subList(1, examples.length)) {
        List<String> lines = normalized(example);
        List<String> words = new ArrayList<>();
        for (String word : lines.get(0).split(" ")) {
          words.add(word.endsWith(".toml") ? directory.resolve(word).toString() : word);
        }
        if (words.get(0).equals("ctl")) {
          words.add("--pd=" + cluster.pdAddress());
        }
        int status = lines.get(1).startsWith("arrowraft: ") ? 1 : 0;

        String output = Commands.run(status, words.toArray(String[]::new));

        assertThat(normalized(output.replace(directory + "/", "")))
            .as(lines.get(0))
            .containsSubsequence(lines.subList(1, lines.size()));
      }
    }
  }

  @Test
  void guideNamesOnlySettingsThatExist() throws IOException {
    List<String> named =
        Pattern.compile("`([a-z]+(\\.[a-z-]+)*\\.[a-z]+-[a-z-]+)`")
            .matcher(Files.readString(GUIDE))
            .results()
            .map(match -> match.group(1))
            .toList();

    assertThat(ClusterConfig.CATALOG.settings()).map(Setting::key).containsAll(named);
    assertThat(named).hasSizeGreaterThan(10);
  }

  @ParameterizedTest
  @ValueSource(strings = {"store", "pd", "up"})
  void templateShowsEverySettingWithItsDefault(String kind) {
    Configuration defaults =
        switch (kind) {
          case "store" -> StoreSettings.CATALOG.defaults(MachineResources.REFERENCE);
          case "pd" -> PdSettings.CATALOG.defaults(MachineResources.REFERENCE);
          default ->
              ClusterConfig.sharing(MachineResources.REFERENCE, 3, 1, OptionalLong.empty())
                  .combined();
        };
    List<Setting<?>> expected =
        kind.equals("up") ? ClusterConfig.configurable() : defaults.catalog().settings();
    String template = Commands.run(0, "config", "template", kind);

    Map<String, String> uncommented =
        ConfigFile.parse(defaults.catalog(), template.replaceAll("(?m)^# ", ""));

    assertThat(ConfigFile.parse(defaults.catalog(), template)).isEmpty();
    assertThat(uncommented).containsOnlyKeys(expected.stream().map(Setting::key).toList());
    assertThat(ConfigJson.tree(defaults.with(SettingSource.FILE, uncommented).validate()))
        .isEqualTo(ConfigJson.tree(defaults));
    assertThat(expected).allMatch(setting -> setting.description().matches("[A-Z].*\\."));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          0 | store run --set=memory-usage-limit=1GiB --print-jvm-options | -Xmx512m -XX:MaxDirectMemorySize=256m
          0 | pd --set=pd-server.heap-size=200MiB --print-jvm-options     | -Xmx200m -XX:MaxDirectMemorySize=50m
          0 | store run --pd=a:1 --pd=b:2,c:3 --config-check              | a:1,b:2,c:3
          0 | store run --slow-request=1500 --config-check                | 1s500ms
          2 | store run                                                   | Use --data=DIR, or set storage.data-dir
          2 | store run --set=log.level                                   | --set expects KEY=VALUE
          2 | up --split-size=1 --set=coprocessor.region-split-size=2MiB  | is given twice
          1 | store run --split-size=0 --config-check                     | '0MiB' for coprocessor.region-split-size
          1 | store run --address=nowhere --config-check                  | expected host:port
          1 | store run --address=0.0.0.0:1 --advertise-host=a --config-check | --insecure
          1 | pd --ca-path=a --cert-path=b --key-path=c --config-check    | Cannot read the TLS file a
          1 | pd --set=coprocessor.region-split-size=1GiB --config-check  | not a setting of the placement driver
          1 | pd --config=missing.toml                                    | missing.toml does not exist
          1 | up --set=schedule.store-disconnect-time=5s --config-check   | tick-interval (10s) must be less than
          1 | up --memory=much                                            | 'much' for --memory
          1 | up --memory=1GiB                                            | need at least 1536MiB
          1 | ctl config set log.level debug                              | Add --store ID or --store all
          1 | ctl config set storage.block-cache.capacity 1GiB            | cannot be changed online
          """)
  void commandLineIsValidatedBeforeAnythingStarts(int status, String command, String expected) {
    assertThat(Commands.run(status, command.split(" "))).contains(expected);
  }

  private static List<String> blocks(String language) throws IOException {
    return Pattern.compile("(?ms)^```" + language + "\\n(.*?)^```")
        .matcher(Files.readString(GUIDE))
        .results()
        .map(match -> match.group(1))
        .toList();
  }

  private static List<String> normalized(String text) {
    return text.lines().map(line -> line.strip().replaceAll(" +", " ")).toList();
  }
}
