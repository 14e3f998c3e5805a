/** Date and timestamp functions. All use the proleptic Gregorian calendar. */
package io.arrowraft.coprocessor.plan.function.time;
