/** Runs the dashboard inside a placement driver process, on real threads and connections. */
package io.arrowraft.dashboard.main;
