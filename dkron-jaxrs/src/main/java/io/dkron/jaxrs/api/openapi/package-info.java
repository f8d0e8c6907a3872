/** The OpenAPI document. */
package io.dkron.jaxrs.api.openapi;
