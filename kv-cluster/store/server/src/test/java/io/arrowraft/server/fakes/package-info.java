/** Fake regions, streams and calls for testing the store's services in isolation. */
package io.arrowraft.server.fakes;
