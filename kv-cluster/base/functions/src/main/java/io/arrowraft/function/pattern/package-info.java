/**
 * {@code LIKE} and regular expressions. No pattern takes exponential time, and every match can be
 * cancelled.
 *
 * <p>Regular expressions have Java's syntax and meaning. {@code RegexSyntax} parses and limits a
 * pattern, and {@code LinearPattern} matches it with RE2/J. {@code RegexFeature} lists the
 * constructs that keep a pattern from being stored, or from being pushed down by Spark.
 *
 * <p>Threading: a {@link io.arrowraft.function.pattern.Regex} contains caches, so it is confined to
 * one thread at a time.
 */
@NullMarked
package io.arrowraft.function.pattern;

import org.jspecify.annotations.NullMarked;
