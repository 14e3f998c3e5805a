package io.arrowraft.cli.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.arrowraft.config.ConfigFile;
import io.arrowraft.config.Configuration;
import io.arrowraft.config.MachineResources;
import io.arrowraft.config.SettingSource;
import io.arrowraft.embedded.ClusterConfig;
import io.arrowraft.pd.settings.PdSettings;
import io.arrowraft.server.settings.StoreSettings;
import io.arrowraft.sql.config.SqlSettings;
import java.util.List;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Validates every {@code toml} block of the manual as a configuration file.
 *
 * <p>A comment on the first line that ends in {@code store.toml}, {@code pd.toml} or {@code
 * sql.toml} restricts the block to the settings of that server, and {@code wrong.toml} marks a
 * block that must be rejected. Any other block may mix the settings of stores and the placement
 * driver.
 */
class TomlExamplesTest {
  private static final MachineResources MACHINE = new MachineResources(64L << 30, 16);

  @TestFactory
  List<DynamicTest> everyBlockIsAValidConfiguration() {
    List<Manual.Block> blocks = Manual.blocks("toml");
    assertThat(blocks).isNotEmpty();
    return blocks.stream()
        .map(block -> dynamicTest(block.toString(), () -> check(block.code())))
        .toList();
  }

  private static void check(String toml) {
    String title = toml.lines().findFirst().orElseThrow();
    if (title.endsWith("wrong.toml")) {
      assertThatThrownBy(() -> validate(StoreSettings.CATALOG.defaults(MACHINE), toml))
          .hasMessageContaining("is not a setting");
    } else if (title.endsWith("store.toml")) {
      validate(StoreSettings.CATALOG.defaults(MACHINE), toml);
    } else if (title.endsWith("pd.toml")) {
      validate(PdSettings.CATALOG.defaults(MACHINE), toml);
    } else if (title.endsWith("sql.toml")) {
      validate(SqlSettings.CATALOG.defaults(MACHINE), toml);
    } else {
      validate(ClusterConfig.CATALOG.defaults(MACHINE), toml);
    }
  }

  private static void validate(Configuration defaults, String toml) {
    defaults.with(SettingSource.FILE, ConfigFile.parse(defaults.catalog(), toml)).validate();
  }
}
