/**
 * Finds the annotated methods, resolves overloads, and adapts a method to the calling convention.
 * Start with {@code FunctionLibrary}. Thread-safe, except for prepared calls.
 */
@NullMarked
package io.arrowraft.function.registry;

import org.jspecify.annotations.NullMarked;
