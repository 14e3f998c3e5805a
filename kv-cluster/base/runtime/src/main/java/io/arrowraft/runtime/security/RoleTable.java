package io.arrowraft.runtime.security;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The role required by each gRPC and HTTP call, loaded from {@code roles.txt}. Unlisted calls are
 * not served. Immutable.
 */
public final class RoleTable {
  private static final String FILE = "roles.txt";

  /** A role, an optional effect, and a gRPC method or an HTTP route. */
  private static final Pattern LINE = Pattern.compile("([a-z]+)\\s+(?:([a-z-]+)\\s+)?(\\S.*)");

  private static final RoleTable INSTANCE = read();

  private final Map<String, AccessRule> rules = new LinkedHashMap<>();

  /**
   * Parses the table.
   *
   * @throws IllegalStateException if a line is malformed or its role does not match its effect
   */
  RoleTable(List<String> lines) {
    for (String line : lines) {
      if (!line.isBlank() && !line.startsWith("#")) {
        try {
          add(line.strip());
        } catch (IllegalArgumentException invalid) {
          throw new IllegalStateException(
              "Invalid line '%s' in %s: %s".formatted(line, FILE, invalid.getMessage()), invalid);
        }
      }
    }
  }

  private void add(String line) {
    Matcher words = LINE.matcher(line);
    if (!words.matches()) {
      throw new IllegalArgumentException("expected a role, an optional effect and a call");
    }
    Optional<Effect> effect = Optional.ofNullable(words.group(2)).map(Effect::parse);
    if (rules.put(words.group(3), new AccessRule(Role.parse(words.group(1)), effect)) != null) {
      throw new IllegalArgumentException("the call is listed twice");
    }
  }

  public static RoleTable instance() {
    return INSTANCE;
  }

  /**
   * Returns the rule for a gRPC method.
   *
   * @param method the full method name, such as {@code tikvpb.Tikv/KvGet}
   * @throws IllegalStateException if the method has no rule
   */
  public AccessRule ofRpc(String method) {
    AccessRule rule = rules.get(method);
    if (rule == null) {
      throw new IllegalStateException(method + " has no required role. Add it to " + FILE + ".");
    }
    return rule;
  }

  /**
   * Returns all rules in file order. HTTP routes have keys such as {@code GET
   * /pd/api/v1/store/{id}}.
   */
  public Map<String, AccessRule> all() {
    return Collections.unmodifiableMap(rules);
  }

  private static RoleTable read() {
    try (InputStream file = RoleTable.class.getResourceAsStream(FILE)) {
      return new RoleTable(
          new String(file.readAllBytes(), StandardCharsets.UTF_8).lines().toList());
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
