/** The page Events, which shows the event log of the placement driver. */
package io.arrowraft.dashboard.events;
