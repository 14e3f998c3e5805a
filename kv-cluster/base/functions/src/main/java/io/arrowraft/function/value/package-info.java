/** Evaluates calls on Java objects instead of vectors. One thread at a time uses a call. */
@NullMarked
package io.arrowraft.function.value;

import org.jspecify.annotations.NullMarked;
