/**
 * Runs a store on the local machine by wiring together its data directory, engines, threads and
 * port. This is a shell package, which connects the store's logic to real I/O.
 *
 * <ol>
 *   <li>Every resource opened here is closed here, in reverse order: server, loops, services,
 *       engines, directory.
 *   <li>A data directory is marked as owned by its store before any further use.
 * </ol>
 */
package io.arrowraft.server.main;
