package io.dkron.connectors.dynamodb;

import java.net.URI;
import java.util.Optional;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpRequest;

/**
 * The SDK refuses an endpoint whose host name has an underscore. So it gets a placeholder, and the name is put into each
 * request before that is signed.
 */
record UnderscoreHost(String host) implements ExecutionInterceptor {
    private static final String PLACEHOLDER = "host.invalid";

    /** Empty for an endpoint that the SDK accepts. */
    static Optional<UnderscoreHost> of(URI endpoint) {
        return endpoint.getHost() != null
                ? Optional.empty()
                : Optional.of(new UnderscoreHost(endpoint.getRawAuthority().replaceAll("^.*@|:\\d*$", "")));
    }

    static URI forSdk(URI endpoint) {
        return of(endpoint)
                .map(name -> URI.create(endpoint.toString().replace(name.host(), PLACEHOLDER)))
                .orElse(endpoint);
    }

    @Override
    public SdkHttpRequest modifyHttpRequest(Context.ModifyHttpRequest context, ExecutionAttributes attributes) {
        return context.httpRequest().toBuilder().host(host).build();
    }
}
