/** What workers send, and what is stored about their applications. Values only; the engine decides. */
package io.dkron.core.worker;
