<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.dkron</groupId>
        <artifactId>dkron</artifactId>
        <version>${revision}</version>
    </parent>

    <artifactId>dkron-ear</artifactId>
    <packaging>ear</packaging>
    <name>Dkron :: EAR</name>
    <description>Assembly of both WARs, the services, the resource adapter and the libraries, each once.</description>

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
            <artifactId>dkron-ejb</artifactId>
        </dependency>
        <dependency>
            <groupId>io.dkron</groupId>
            <artifactId>dkron-backends</artifactId>
        </dependency>
        <dependency>
            <groupId>io.dkron</groupId>
            <artifactId>dkron-rocksdb</artifactId>
        </dependency>
        <dependency>
            <groupId>io.dkron</groupId>
            <artifactId>dkron-jaxrs</artifactId>
            <type>war</type>
        </dependency>
        <dependency>
            <groupId>io.dkron</groupId>
            <artifactId>dkron-web</artifactId>
            <type>war</type>
        </dependency>
        <dependency>
            <groupId>io.dkron</groupId>
            <artifactId>dkron-connector-adapter</artifactId>
            <type>rar</type>
        </dependency>
    </dependencies>

    <build>
        <finalName>dkron</finalName>
        <plugins>
            <plugin>
                <!-- The folder from which it is packed keeps files that were deleted since. -->
                <artifactId>maven-clean-plugin</artifactId>
                <executions>
                    <execution>
                        <id>fresh</id>
                        <phase>initialize</phase>
                        <goals>
                            <goal>clean</goal>
                        </goals>
                        <configuration>
                            <excludeDefaultDirectories>true</excludeDefaultDirectories>
                            <filesets>
                                <fileset>
                                    <directory>${project.build.directory}/${project.build.finalName}</directory>
                                </fileset>
                            </filesets>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <artifactId>maven-ear-plugin</artifactId>
                <configuration>
                    <version>11</version>
                    <archive>
                        <!-- Its libraries and modules are compressed already. -->
                        <compress>false</compress>
                    </archive>
                    <applicationName>dkron</applicationName>
                    <displayName>Dkron</displayName>
                    <!-- Each library once: here, not in the WARs. -->
                    <defaultLibBundleDir>lib</defaultLibBundleDir>
                    <skinnyWars>true</skinnyWars>
                    <skipClassPathModification>true</skipClassPathModification>
                    <outputFileNameMapping>@{artifactId}@-@{version}@@{dashClassifier?}@.@{extension}@</outputFileNameMapping>
                    <includeLibInApplicationXml>false</includeLibInApplicationXml>
                    <modules>
                        <rarModule>
                            <groupId>io.dkron</groupId>
                            <artifactId>dkron-connector-adapter</artifactId>
                            <!-- The module's name is part of the names in server.xml: properties.dkron.store. -->
                            <bundleFileName>store.rar</bundleFileName>
                        </rarModule>
                        <webModule>
                            <groupId>io.dkron</groupId>
                            <artifactId>dkron-jaxrs</artifactId>
                            <bundleFileName>rest.war</bundleFileName>
                            <contextRoot>/</contextRoot>
                        </webModule>
                        <webModule>
                            <groupId>io.dkron</groupId>
                            <artifactId>dkron-web</artifactId>
                            <bundleFileName>ui.war</bundleFileName>
                            <contextRoot>/ui</contextRoot>
                        </webModule>
                        <jarModule>
                            <groupId>io.dkron</groupId>
                            <artifactId>dkron-ejb</artifactId>
                            <bundleDir>lib</bundleDir>
                        </jarModule>
                    </modules>
                </configuration>
            </plugin>
        </plugins>
    </build>
</project>
