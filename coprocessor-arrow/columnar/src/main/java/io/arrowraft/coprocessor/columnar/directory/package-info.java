/**
 * Which chunks a region has, which are to be built next, and which leave when room is short.
 *
 * <ol>
 *   <li>The chunks of a directory do not overlap; each lies in one table and one region.
 *   <li>For a key outside of its delta a chunk says what the row store says, at every timestamp
 *       from its horizon on and in every view from its index on.
 *   <li>Any chunk may be removed at any time: rows answer for a gap.
 * </ol>
 *
 * <p>For one thread at a time, unless a class says otherwise. Times are nanoseconds of the caller's
 * clock.
 */
package io.arrowraft.coprocessor.columnar.directory;
