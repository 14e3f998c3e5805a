/** The functions that return one of their arguments, whatever its type. They have no state. */
@NullMarked
package io.arrowraft.function.conditional;

import org.jspecify.annotations.NullMarked;
