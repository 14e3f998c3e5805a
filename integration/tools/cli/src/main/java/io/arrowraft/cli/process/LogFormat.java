package io.arrowraft.cli.process;

import io.arrowraft.runtime.files.LocalFiles;
import io.arrowraft.storage.rocks.DataDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Path;
import org.apache.logging.log4j.core.config.Configurator;

/** Format in which a server process writes its log. */
public enum LogFormat {
  /** One human-readable line per event. */
  text("log4j2-process.xml"),
  /** One JSON object per line and event, for machine processing. */
  json("log4j2-process-json.xml");

  private final String configuration;

  LogFormat(String configuration) {
    this.configuration = configuration;
  }

  /** Reconfigures this process to log in this format to {@code logs} in its data directory. */
  public void apply(Path dataDirectory) {
    if (System.getProperty("arrowraft.log.dir") == null) {
      Path logs = dataDirectory.resolve(DataDirectory.TEXT_LOGS);
      try {
        // Create the data and log directories here, because Log4j would make them readable by all
        // users.
        LocalFiles.createPrivateDirectories(logs);
      } catch (IOException e) {
        throw new UncheckedIOException("Cannot create the log directory " + logs + ": " + e, e);
      }
      System.setProperty("arrowraft.log.dir", logs.toString());
    }
    Configurator.reconfigure(location());
  }

  private URI location() {
    URL found = LogFormat.class.getClassLoader().getResource(configuration);
    if (found == null) {
      throw new IllegalStateException(
          "The logging configuration " + configuration + " is missing from the class path.");
    }
    try {
      return found.toURI();
    } catch (URISyntaxException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
