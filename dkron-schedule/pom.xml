<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.dkron</groupId>
        <artifactId>dkron</artifactId>
        <version>${revision}</version>
    </parent>

    <artifactId>dkron-schedule</artifactId>
    <packaging>jar</packaging>
    <name>Dkron :: Schedules</name>
    <description>The part of the core that dkron-worker copies into applications: schedules, times and problems. Its tests are in dkron-core.</description>

    <properties>
        <maven.compiler.release>${dkron.libraries.release}</maven.compiler.release>
    </properties>
</project>
