package io.arrowraft.cli.manual;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import io.arrowraft.config.Configuration;
import io.arrowraft.config.MachineResources;
import io.arrowraft.config.Setting;
import io.arrowraft.config.SettingCatalog;
import io.arrowraft.pd.settings.PdSettings;
import io.arrowraft.server.settings.StoreSettings;
import io.arrowraft.sql.config.SqlSettings;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Generates the configuration reference from the {@link Setting} declarations. */
class ConfigurationPageTest {
  private static final String PAGE = "reference/configuration.md";
  private static final List<String> HEADER =
      List.of("Setting", "Type and range", "Default", "Online", "Description");

  @Test
  void listsEveryStoreSetting() throws IOException {
    Manual.assertGenerated(PAGE, "store", tables("Store", StoreSettings.CATALOG));
  }

  @Test
  void listsEveryPlacementDriverSetting() throws IOException {
    Manual.assertGenerated(PAGE, "pd", tables("PD", PdSettings.CATALOG));
  }

  @Test
  void listsEverySqlServerSetting() throws IOException {
    Manual.assertGenerated(PAGE, "sql", tables("SQL server", SqlSettings.CATALOG));
  }

  /** Returns one table for each top-level section of the configuration file. */
  private static String tables(String server, SettingCatalog catalog) {
    Configuration defaults = catalog.defaults(MachineResources.REFERENCE);
    Map<String, List<List<String>>> sections =
        catalog.settings().stream()
            .collect(
                groupingBy(
                    setting -> setting.section().replaceFirst("\\..*", ""),
                    TreeMap::new,
                    mapping(setting -> row(setting, defaults), toList())));
    return sections.entrySet().stream()
        .map(
            section ->
                "### %s: %s\n\n%s"
                    .formatted(
                        server,
                        section.getKey().isEmpty() ? "top level" : section.getKey(),
                        Manual.table(HEADER, section.getValue())))
        .collect(joining("\n"));
  }

  private static List<String> row(Setting<?> setting, Configuration defaults) {
    String value = defaults.text(setting);
    return List.of(
        "`" + setting.key() + "`",
        setting.typeName() + (setting.validValues().isEmpty() ? "" : ", " + setting.validValues()),
        setting.defaultRule().orElse(value.isEmpty() ? "empty" : "`" + value + "`"),
        setting.isOnline() ? "yes" : "no",
        setting.description());
  }
}
