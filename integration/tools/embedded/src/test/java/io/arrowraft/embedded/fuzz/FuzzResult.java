package io.arrowraft.embedded.fuzz;

/**
 * The result of one fuzzed request.
 *
 * @param error the status or the error in the response; empty if the request succeeded
 * @param fault description of a server bug that the result reveals, such as an internal error;
 *     empty if there is none
 */
record FuzzResult(String error, String fault) {}
