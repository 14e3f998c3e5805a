package io.arrowraft.dashboard.page;

import io.arrowraft.runtime.security.Caller;
import io.arrowraft.runtime.security.Role;
import java.util.List;
import java.util.Map;

/**
 * A request for a page.
 *
 * @param parts the decoded path parameters, in order
 */
public record PageRequest(List<String> parts, Map<String, String> query, Caller caller) {
  /** Returns a query parameter, or an empty string if it is absent. */
  public String parameter(String name) {
    return query.getOrDefault(name, "");
  }

  /** Returns a query parameter that is a non-negative integer. */
  public int number(String name, int ifAbsent) {
    String text = parameter(name);
    if (!text.matches("\\d{0,9}")) {
      throw new IllegalArgumentException(
          "The parameter %s must be a non-negative integer, but is '%s'.".formatted(name, text));
    }
    return text.isEmpty() ? ifAbsent : Integer.parseInt(text);
  }

  /**
   * Returns whether the viewer may see keys and other user data, such as the literals of a query,
   * and may use actions.
   */
  public boolean isAdministrator() {
    return caller.may(Role.ADMINISTRATOR);
  }
}
