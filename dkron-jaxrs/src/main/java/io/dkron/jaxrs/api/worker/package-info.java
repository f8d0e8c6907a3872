/** Applications, and the protocol of their workers. */
package io.dkron.jaxrs.api.worker;
