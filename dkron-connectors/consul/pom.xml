<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.dkron</groupId>
        <artifactId>dkron-connectors</artifactId>
        <version>${revision}</version>
    </parent>

    <artifactId>dkron-connector-consul</artifactId>
    <packaging>jar</packaging>
    <name>Dkron :: Connectors :: Consul</name>
    <description>Consul's key-value store as the store, by its HTTP API and the JDK's client.</description>

    <dependencies>
        <dependency>
            <groupId>io.dkron</groupId>
            <artifactId>dkron-core</artifactId>
            <scope>provided</scope>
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
            <groupId>io.dkron</groupId>
            <artifactId>dkron-core</artifactId>
            <type>test-jar</type>
        </dependency>
    </dependencies>
</project>
