/** Functions of dates and timestamps, in the proleptic Gregorian calendar. */
package io.arrowraft.coprocessor.plan.function.time;
