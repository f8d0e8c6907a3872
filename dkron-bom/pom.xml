<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.dkron</groupId>
        <artifactId>dkron</artifactId>
        <version>${revision}</version>
    </parent>

    <artifactId>dkron-bom</artifactId>
    <packaging>pom</packaging>
    <name>Dkron :: BOM</name>
    <description>The versions of Dkron's Java libraries.</description>

    <properties>
        <maven.deploy.skip>false</maven.deploy.skip>
        <dkron.flattenMode>oss</dkron.flattenMode>
    </properties>

    <dependencyManagement>
        <dependencies>
            <dependency>
                <groupId>io.dkron</groupId>
                <artifactId>dkron-client</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.dkron</groupId>
                <artifactId>dkron-worker</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.dkron</groupId>
                <artifactId>dkron-worker-test</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.dkron</groupId>
                <artifactId>dkron-spring-boot-starter</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.dkron</groupId>
                <artifactId>dkron-cdi</artifactId>
                <version>${project.version}</version>
            </dependency>
        </dependencies>
    </dependencyManagement>

    <build>
        <plugins>
            <plugin>
                <!-- With its parent, this BOM would impose the server's versions on applications. -->
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>flatten-maven-plugin</artifactId>
                <configuration>
                    <pomElements>
                        <dependencyManagement>interpolate</dependencyManagement>
                    </pomElements>
                </configuration>
            </plugin>
        </plugins>
    </build>
</project>
