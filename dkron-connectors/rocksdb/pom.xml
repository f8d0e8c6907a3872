<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.dkron</groupId>
        <artifactId>dkron-connectors</artifactId>
        <version>${revision}</version>
    </parent>

    <artifactId>dkron-rocksdb</artifactId>
    <packaging>jar</packaging>
    <name>Dkron :: Connectors :: RocksDB</name>
    <description>RocksDB's classes with its native libraries for 64-bit Linux and macOS.</description>

    <dependencies>
        <dependency>
            <groupId>org.rocksdb</groupId>
            <artifactId>rocksdbjni</artifactId>
            <optional>true</optional>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <artifactId>maven-dependency-plugin</artifactId>
                <executions>
                    <execution>
                        <id>common-platforms</id>
                        <phase>prepare-package</phase>
                        <goals>
                            <goal>unpack-dependencies</goal>
                        </goals>
                        <configuration>
                            <includeArtifactIds>rocksdbjni</includeArtifactIds>
                            <includes>org/**,*-linux64*,*-linux-*,*-osx-*</includes>
                            <outputDirectory>${project.build.outputDirectory}</outputDirectory>
                            <!-- Deleted together with the classes. A marker without them would give an empty jar. -->
                            <markersDirectory>${project.build.directory}/maven-status/unpacked</markersDirectory>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
