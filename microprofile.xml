<?xml version="1.0" encoding="UTF-8"?>
<!-- Lets mpHealth and mpMetrics answer /health and /metrics. The launcher includes this file for the setting microprofile. -->
<server description="MicroProfile Health and Metrics of Dkron">
    <featureManager>
        <feature>mpHealth-4.0</feature>
        <feature>mpMetrics-5.1</feature>
    </featureManager>

    <variable name="dkron.microprofile" value="true"/>

    <!-- Without HTTP, whose labels come from the request: any client could add series until the heap is full. -->
    <monitor filter="ConnectionPool,JVM,REST,ThreadPool,WebContainer"/>

    <!-- Liberty's /health, /metrics and /ibm/api know nothing of Dkron's login, so they go to a host that no port leads to.
         The API checks each request and then calls them inside the process. -->
    <variable name="admin.virtual.host" value="dkronInternal"/>
    <httpEndpoint id="dkronNoPort" enabled="false" host="127.0.0.1" httpPort="80"/>
    <virtualHost id="dkronInternal" allowFromEndpointRef="dkronNoPort">
        <hostAlias>dkron-internal.invalid:80</hostAlias>
    </virtualHost>

    <!-- A module can only call modules of its own host, so one of ours has to be there. The API forwards /ui to it. -->
    <application id="dkron">
        <web-bnd moduleName="ui">
            <virtual-host name="dkronInternal"/>
        </web-bnd>
    </application>
</server>
