package io.arrowraft.sql.expression.mysql;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Expands the rules of {@code grammar.txt}, which describes their notation. */
final class ExpressionGrammar {
  private static final Pattern CHOICE = Pattern.compile("\\[([^\\[\\]]*)]");
  private static final Pattern OPERAND = Pattern.compile("\\{\\.?([IDFSETM])}");
  private static final Pattern REFERENCE = Pattern.compile("\\{([^}]+)}");

  /** A column, an alias or an aggregate, with the letter of its kind. */
  record Value(String sql, String kind) {}

  /** Generates subqueries, without their parentheses. */
  interface Subqueries {
    String generate(String kinds, boolean scalar);
  }

  /**
   * The operands that an expression may use.
   *
   * @param subqueries null if there may be none
   */
  record Scope(List<Value> values, Subqueries subqueries) {
    static final Scope EMPTY = new Scope(List.of(), null);

    List<Value> of(String kind) {
      return values.stream().filter(each -> each.kind().equals(kind)).toList();
    }
  }

  private final Map<String, List<String>> rules = new HashMap<>();
  private final Random constants;
  private final Random shapes;

  /** Constants have their own source, so that a shape can be repeated with other constants. */
  ExpressionGrammar(Random shapes, Random constants) throws IOException {
    this.shapes = shapes;
    this.constants = constants;
    for (String line : readRules()) {
      String[] parts = line.split(" ", 2);
      rules.computeIfAbsent(parts[0], name -> new ArrayList<>()).add(parts[1]);
    }
  }

  /** Expands a text that has no operands. */
  String expand(String text) {
    return expand(text, Scope.EMPTY, 0);
  }

  /** Expands a text with at most {@code depth} levels of operators. */
  String expand(String text, Scope scope, int depth) {
    return expand(text, scope, depth, shapes);
  }

  private String expand(String text, Scope scope, int depth, Random random) {
    return replace(REFERENCE, choose(text, random), each -> reference(each.group(1), scope, depth));
  }

  private static String choose(String text, Random random) {
    return text.contains("[")
        ? choose(
            replace(CHOICE, text, each -> any(List.of(each.group(1).split("\\|", -1)), random)),
            random)
        : text;
  }

  private String reference(String name, Scope scope, int depth) {
    String kind = name.substring(1);
    return switch (name.charAt(0)) {
      case '\'' -> expand(any(rules.get(name), constants), scope, 0, constants);
      case '=', '*' -> "(" + scope.subqueries().generate(kind, name.startsWith("=")) + ")";
      case '.' -> {
        List<Value> found = scope.of(kind);
        yield found.isEmpty() ? reference("'" + kind, scope, 0) : any(found, shapes).sql();
      }
      default -> {
        boolean leaf = depth <= 0 || shapes.nextInt(3) == 0;
        if (name.equals("E") || (leaf && "IDFSTM".contains(name))) {
          yield reference((shapes.nextInt(6) == 0 ? "'" : ".") + name, scope, 0);
        }
        yield production(leaf && name.equals("B") ? "P" : name, scope, depth);
      }
    };
  }

  private String production(String name, Scope scope, int depth) {
    String kind = name.substring(name.length() - 1);
    boolean isCondition = "BP".contains(name);
    List<String> generic =
        isCondition ? List.of() : rules.getOrDefault(name.replace(kind, "@"), List.of());
    List<String> productions =
        Stream.concat(rules.getOrDefault(name, List.of()).stream(), generic.stream())
            .filter(
                each -> scope.subqueries() != null || !(each.contains("{=") || each.contains("{*")))
            .toList();
    if (isCondition) {
      kind = scope.values().isEmpty() ? "I" : any(scope.values(), shapes).kind();
    }
    String chosen = choose(any(productions, shapes).replace("@", kind), shapes);
    // A condition on constants alone shows little.
    boolean lacksColumn =
        OPERAND.matcher(chosen).results().anyMatch(each -> scope.of(each.group(1)).isEmpty());
    return isCondition && lacksColumn && shapes.nextInt(10) > 0
        ? production(name, scope, depth)
        : expand(chosen, scope, depth - 1);
  }

  private static String replace(Pattern pattern, String text, Function<MatchResult, String> with) {
    return pattern.matcher(text).replaceAll(each -> Matcher.quoteReplacement(with.apply(each)));
  }

  static <T> T any(List<T> choices, Random random) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static List<String> readRules() throws IOException {
    try (InputStream in = ExpressionGrammar.class.getResourceAsStream("/dialect/grammar.txt")) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .toList();
    }
  }
}
