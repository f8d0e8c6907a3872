<server description="Billing">
    <featureManager>
        <feature>cdi-4.0</feature>
        <feature>concurrent-3.0</feature>
        <feature>jndi-1.0</feature>
        <feature>mpConfig-3.1</feature>
        <feature>servlet-6.0</feature>
    </featureManager>

    <!-- Jobs need no port. -->
    <httpEndpoint id="defaultHttpEndpoint" httpPort="-1" httpsPort="-1"/>

    <webApplication location="billing.war"/>
</server>
