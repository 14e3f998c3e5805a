package io.arrowraft.dashboard.page;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * A page of the dashboard. To add one, list it in {@code Dashboard} and its route in {@code
 * roles.txt}.
 *
 * @param method GET for a page; POST for an action, whose template is rendered without the layout
 * @param path the route below {@code /dashboard}, such as {@code /tables/{name}}
 * @param title the heading. A page whose path has no parameters is also listed in the navigation
 * @param template the template's file in {@code src/main/jte}; its only parameter is the view
 * @param scripts files in the {@code assets} resource directory that the page loads
 * @param loader builds the view on the dashboard's event loop. The view consists of records, lists,
 *     strings and numbers, with null for an absent value. The loader may throw {@link
 *     PageException} or {@link IllegalArgumentException}
 */
public record PageRoute(
    String method,
    String path,
    String title,
    String template,
    List<String> scripts,
    Loader loader) {
  /** The path at which the dashboard is mounted. */
  public static final String ROOT = "/dashboard";

  /** Builds the view of a page. */
  @FunctionalInterface
  public interface Loader {
    CompletionStage<? extends Record> load(PageRequest request);
  }

  public static PageRoute of(String path, String title, String template, Loader loader) {
    return new PageRoute("GET", path, title, template, List.of(), loader);
  }

  /** Creates the target of an {@code hx-post} attribute. */
  public static PageRoute action(String path, String template, Loader loader) {
    return new PageRoute("POST", path, "", template, List.of(), loader);
  }

  public PageRoute withScript(String name) {
    return new PageRoute(method, path, title, template, List.of(name), loader);
  }

  /**
   * Returns the URL of a path below the root, with alternating query parameter names and values.
   */
  public static String url(String path, Object... query) {
    StringBuilder url = new StringBuilder(ROOT).append(path);
    for (int i = 0; i < query.length; i += 2) {
      url.append(i == 0 ? '?' : '&')
          .append(encode(query[i]))
          .append('=')
          .append(encode(query[i + 1]));
    }
    return url.toString();
  }

  /** Returns the URL of a table's page. */
  public static String tableUrl(String table) {
    return url("/tables/" + encode(table));
  }

  private static String encode(Object value) {
    return URLEncoder.encode(value.toString(), StandardCharsets.UTF_8).replace("+", "%20");
  }

  boolean isListed() {
    return method.equals("GET") && !path.contains("{");
  }
}
