<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.dkron</groupId>
        <artifactId>dkron</artifactId>
        <version>${revision}</version>
    </parent>

    <artifactId>dkron-server</artifactId>
    <packaging>jar</packaging>
    <name>Dkron :: Server</name>
    <description>A server without its container: leading, dispatch, RPC, services, live events, notifications, backup.</description>

    <properties>
        <!-- Its tests mostly wait, and the next modules for them. -->
        <dkron.tests.forks>1.5C</dkron.tests.forks>
        <!-- The longest classes come early in the alphabet. -->
        <surefire.runOrder>alphabetical</surefire.runOrder>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.dkron</groupId>
            <artifactId>dkron-core</artifactId>
        </dependency>
        <dependency>
            <groupId>io.dkron</groupId>
            <artifactId>dkron-agent</artifactId>
        </dependency>
        <dependency>
            <groupId>io.dkron</groupId>
            <artifactId>dkron-raft</artifactId>
        </dependency>
        <dependency>
            <!-- Verifies OIDC tokens. Its classes load only on a server with oidc-issuer. -->
            <groupId>com.nimbusds</groupId>
            <artifactId>nimbus-jose-jwt</artifactId>
            <version>${version.nimbus-jose-jwt}</version>
        </dependency>
        <dependency>
            <!-- Mail. In the EAR's lib, so that the server needs no feature for it. -->
            <groupId>org.eclipse.angus</groupId>
            <artifactId>angus-mail</artifactId>
        </dependency>
        <dependency>
            <groupId>org.junit.jupiter</groupId>
            <artifactId>junit-jupiter</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.assertj</groupId>
            <artifactId>assertj-core</artifactId>
        </dependency>
        <dependency>
            <groupId>org.awaitility</groupId>
            <artifactId>awaitility</artifactId>
        </dependency>
        <dependency>
            <groupId>com.icegreen</groupId>
            <artifactId>greenmail-junit5</artifactId>
        </dependency>
        <dependency>
            <groupId>io.dkron</groupId>
            <artifactId>dkron-core</artifactId>
            <type>test-jar</type>
        </dependency>
        <dependency>
            <groupId>io.dkron</groupId>
            <artifactId>dkron-connector-embedded</artifactId>
            <version>${project.version}</version>
            <scope>test</scope>
        </dependency>
        <dependency>
            <!-- The lines of iCalendar files. -->
            <groupId>com.github.mangstadt</groupId>
            <artifactId>vinnie</artifactId>
            <version>${version.vinnie}</version>
        </dependency>
        <dependency>
            <groupId>org.dmfs</groupId>
            <artifactId>lib-recur</artifactId>
            <version>${version.lib-recur}</version>
        </dependency>
        <dependency>
            <groupId>de.siegmar</groupId>
            <artifactId>fastcsv</artifactId>
            <version>${version.fastcsv}</version>
        </dependency>
        <dependency>
            <groupId>de.focus-shift</groupId>
            <artifactId>jollyday-jaxb</artifactId>
            <version>${version.jollyday}</version>
        </dependency>
    </dependencies>
    <build>
        <resources>
            <resource>
                <!-- The version that a node shows; a manifest is not at hand in every class loader. -->
                <directory>src/main/resources</directory>
                <filtering>true</filtering>
            </resource>
        </resources>
    </build>
</project>
