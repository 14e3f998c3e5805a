package io.arrowraft.server.main;

import io.arrowraft.config.ConfigFile;
import io.arrowraft.config.Configuration;
import io.arrowraft.config.SettingSource;
import io.arrowraft.storage.rocks.DurableFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Persists the settings that were changed while the store was running, in a file in its data
 * directory.
 */
public final class OnlineConfigFile {
  private final Path file;

  public OnlineConfigFile(Path dataDirectory) {
    this.file = dataDirectory.resolve("online-config.toml");
  }

  /**
   * Applies the persisted online setting changes to a configuration and validates the result.
   *
   * @throws IllegalArgumentException if the result is invalid
   */
  public Configuration addTo(Configuration settings) {
    if (!Files.exists(file)) {
      return settings.validate();
    }
    try {
      return settings
          .with(SettingSource.ONLINE, ConfigFile.read(settings.catalog(), file))
          .validate();
    } catch (IllegalArgumentException invalid) {
      throw new IllegalArgumentException(
          "%s To reset an online change while the store is stopped, delete its line from %s."
              .formatted(invalid.getMessage(), file),
          invalid);
    }
  }

  /** Replaces the file atomically and durably. */
  void write(Map<String, String> values) {
    try {
      DurableFile.write(
          file,
          ConfigFile.format(
              "Settings that were changed online. They override the configuration file and the"
                  + " command line. Edit this file only while the store is stopped.",
              values));
    } catch (IOException failure) {
      throw new UncheckedIOException("Cannot write %s: %s".formatted(file, failure), failure);
    }
  }
}
