<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.dkron</groupId>
        <artifactId>dkron-connectors</artifactId>
        <version>${revision}</version>
    </parent>

    <artifactId>dkron-connector-adapter</artifactId>
    <packaging>rar</packaging>
    <name>Dkron :: Connectors :: Resource adapter</name>
    <description>The resource adapter: one connection factory, the backend chosen by setting.</description>

    <dependencies>
        <dependency>
            <groupId>io.dkron</groupId>
            <artifactId>dkron-core</artifactId>
            <scope>provided</scope>
        </dependency>
        <dependency>
            <groupId>io.dkron</groupId>
            <artifactId>dkron-connector-embedded</artifactId>
        </dependency>
        <dependency>
            <!-- Among the application's libraries, which are not unpacked at each start as an adapter's are. -->
            <groupId>io.dkron</groupId>
            <artifactId>dkron-backends</artifactId>
            <scope>provided</scope>
        </dependency>
        <dependency>
            <groupId>jakarta.platform</groupId>
            <artifactId>jakarta.jakartaee-api</artifactId>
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
            <groupId>io.dkron</groupId>
            <artifactId>dkron-core</artifactId>
            <type>test-jar</type>
        </dependency>
        <dependency>
            <groupId>org.rocksdb</groupId>
            <artifactId>rocksdbjni</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <!-- The folder from which it is packed keeps files that were deleted since. -->
                <artifactId>maven-clean-plugin</artifactId>
                <executions>
                    <execution>
                        <id>fresh</id>
                        <phase>process-classes</phase>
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
                <!-- The RAR plugin packs the dependencies and, if it is there, this module's own jar: build it first. -->
                <artifactId>maven-jar-plugin</artifactId>
                <executions>
                    <execution>
                        <id>classes</id>
                        <phase>prepare-package</phase>
                        <goals>
                            <goal>jar</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <artifactId>maven-rar-plugin</artifactId>
                <configuration>
                    <includeJar>true</includeJar>
                </configuration>
            </plugin>
        </plugins>
    </build>
</project>
