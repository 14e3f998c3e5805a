package io.arrowraft.sql.session;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Reads the resources that declare variables and system tables. */
public final class ResourceLines {
  private ResourceLines() {}

  /** Returns the lines of a resource in a class's package, without empty lines and comments. */
  public static List<String> of(Class<?> owner, String name) {
    try (InputStream resource = owner.getResourceAsStream(name)) {
      return new String(resource.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isEmpty() && !line.startsWith("#"))
          .toList();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
