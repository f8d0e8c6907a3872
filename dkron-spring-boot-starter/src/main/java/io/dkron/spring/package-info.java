/** Spring Boot's configuration of a worker. Applications use the types of {@code io.dkron.worker}, and none of these. */
package io.dkron.spring;
