package io.arrowraft.function;

/**
 * A parameter type whose argument comes from the session rather than from the query, such as a time
 * zone. {@code EXPLAIN} omits it.
 */
public interface SessionSetting {}
