/** What keeps the log readable and harmless: repeated lines, text of others, and a reader that stalls. */
package io.dkron.agent.log;
