package io.arrowraft.rpc.http;

import io.arrowraft.runtime.security.Caller;
import io.arrowraft.runtime.security.Role;
import io.arrowraft.runtime.security.RoleTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Authorizes HTTP requests by the caller's role, before they are routed or forwarded. */
public final class RouteRoles {
  private static final RouteRoles INSTANCE = new RouteRoles(RoleTable.instance());

  private record Route(String method, List<String> pattern, Role role) {}

  private final List<Route> routes = new ArrayList<>();

  private RouteRoles(RoleTable table) {
    table
        .all()
        .forEach(
            (call, rule) -> {
              int space = call.indexOf(' ');
              if (space > 0) {
                String method = call.substring(0, space);
                HttpRequest pattern = HttpRequest.of(method, call.substring(space + 1), "");
                routes.add(new Route(method, pattern.segments(), rule.role()));
              }
            });
  }

  /** Returns an error response if {@code caller} is not allowed to make the request. */
  public static Optional<HttpResult> authorize(Caller caller, HttpRequest request) {
    // Without TLS, callers cannot be authenticated.
    return caller.equals(Caller.UNCHECKED) ? Optional.empty() : INSTANCE.check(caller, request);
  }

  private Optional<HttpResult> check(Caller caller, HttpRequest request) {
    String method = request.method().equals("HEAD") ? "GET" : request.method();
    String call = method + " /" + String.join("/", request.segments());
    // If the path matches several patterns, require the highest role, regardless of which route
    // handles it.
    Optional<Role> needed =
        routes.stream()
            .filter(route -> route.method().equals(method))
            .filter(route -> HttpRoutes.match(route.pattern(), request.segments()) != null)
            .map(Route::role)
            .max(Role::compareTo);
    if (needed.isEmpty()) {
      return Optional.of(HttpResult.error(404, "Route not found: " + call));
    }
    return caller.may(needed.get())
        ? Optional.empty()
        : Optional.of(HttpResult.error(403, caller.denialMessage(call, needed.get())));
  }
}
