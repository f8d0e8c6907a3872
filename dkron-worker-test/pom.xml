<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.dkron</groupId>
        <artifactId>dkron</artifactId>
        <version>1.0.0-SNAPSHOT</version>
    </parent>

    <artifactId>dkron-worker-test</artifactId>
    <name>Dkron :: Worker test kit</name>
    <description>Runs an application's jobs in a test, with a clock that the test moves.</description>

    <properties>
        <dkron.tests.forks>1</dkron.tests.forks>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.dkron</groupId>
            <artifactId>dkron-worker</artifactId>
            <version>${project.version}</version>
        </dependency>
        <dependency>
            <!-- Only its schedules are copied into the jar, under another package; the installed pom does not list it. -->
            <groupId>io.dkron</groupId>
            <artifactId>dkron-core</artifactId>
            <exclusions>
                <exclusion>
                    <groupId>*</groupId>
                    <artifactId>*</artifactId>
                </exclusion>
            </exclusions>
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
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <artifactId>maven-jar-plugin</artifactId>
                <configuration>
                    <!-- Otherwise a second build would shade the jar that the first one shaded. -->
                    <forceCreation>true</forceCreation>
                    <archive>
                        <manifestEntries>
                            <Automatic-Module-Name>io.dkron.worker.test</Automatic-Module-Name>
                        </manifestEntries>
                    </archive>
                </configuration>
            </plugin>
            <plugin>
                <artifactId>maven-shade-plugin</artifactId>
                <executions>
                    <execution>
                        <goals>
                            <goal>shade</goal>
                        </goals>
                        <configuration>
                            <minimizeJar>true</minimizeJar>
                            <artifactSet>
                                <includes>
                                    <include>io.dkron:dkron-core</include>
                                </includes>
                            </artifactSet>
                            <filters>
                                <filter>
                                    <artifact>io.dkron:dkron-core</artifact>
                                    <includes>
                                        <include>io/dkron/core/**/*.class</include>
                                    </includes>
                                    <excludes>
                                        <exclude>**/package-info.class</exclude>
                                    </excludes>
                                </filter>
                            </filters>
                            <relocations>
                                <relocation>
                                    <pattern>io.dkron.core</pattern>
                                    <shadedPattern>io.dkron.worker.test.shaded</shadedPattern>
                                </relocation>
                            </relocations>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
