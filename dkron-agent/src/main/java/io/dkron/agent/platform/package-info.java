/** What differs between Linux, macOS and Windows. No other package asks for the operating system. */
package io.dkron.agent.platform;
