<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.dkron</groupId>
        <artifactId>dkron</artifactId>
        <version>${revision}</version>
    </parent>

    <artifactId>dkron-connectors</artifactId>
    <packaging>pom</packaging>
    <name>Dkron :: Connectors</name>
    <description>One JCA resource adapter in front of every backend.</description>

    <modules>
        <module>embedded</module>
        <module>rocksdb</module>
        <module>etcd</module>
        <module>consul</module>
        <module>redis</module>
        <module>zookeeper</module>
        <module>postgres</module>
        <module>dynamodb</module>
        <module>backends</module>
        <module>adapter</module>
    </modules>

    <profiles>
        <profile>
            <!-- A connector with a client of its own is packed with it, to be loaded apart from all else. -->
            <id>backend</id>
            <activation>
                <file>
                    <exists>${basedir}/src/main/backend/index</exists>
                </file>
            </activation>
            <properties>
                <dkron.tests.remaining>any() | none()</dkron.tests.remaining>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.codehaus.mojo</groupId>
                        <artifactId>exec-maven-plugin</artifactId>
                        <executions>
                            <execution>
                                <!-- ./test installs what tests start beside the build of the first modules. -->
                                <id>installed</id>
                                <phase>process-test-classes</phase>
                                <goals>
                                    <goal>exec</goal>
                                </goals>
                                <configuration>
                                    <skip>${dkron.tests.installed}</skip>
                                    <executable>flock</executable>
                                    <arguments>
                                        <argument>${maven.multiModuleProjectDirectory}/target/installing</argument>
                                        <argument>true</argument>
                                    </arguments>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                    <plugin>
                        <!-- These tests need their store's server. -->
                        <artifactId>maven-surefire-plugin</artifactId>
                        <configuration>
                            <skipExec>${dkron.tests.skipStores}</skipExec>
                        </configuration>
                    </plugin>
                    <plugin>
                        <artifactId>maven-jar-plugin</artifactId>
                        <executions>
                            <execution>
                                <!-- Its real server, for tests of the whole. -->
                                <id>server-for-tests</id>
                                <goals>
                                    <goal>test-jar</goal>
                                </goals>
                            </execution>
                        </executions>
                    </plugin>
                    <plugin>
                        <artifactId>maven-dependency-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>backend-client</id>
                                <phase>prepare-package</phase>
                                <goals>
                                    <goal>copy-dependencies</goal>
                                </goals>
                                <configuration>
                                    <includeScope>runtime</includeScope>
                                    <outputDirectory>${project.build.directory}/backend/lib</outputDirectory>
                                    <overWriteSnapshots>true</overWriteSnapshots>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                    <plugin>
                        <artifactId>maven-antrun-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>backend-archive</id>
                                <phase>package</phase>
                                <goals>
                                    <goal>run</goal>
                                </goals>
                                <configuration>
                                    <target>
                                        <!-- The libraries are compressed already. Times are fixed, so that equal content is an equal file. -->
                                        <mkdir dir="${project.build.directory}/backend"/>
                                        <!-- Ant reads an existing archive, and fails on one that an interrupted build left. -->
                                        <delete file="${project.build.directory}/backend.zip"/>
                                        <zip destfile="${project.build.directory}/backend.zip" compress="false" modificationtime="${project.build.outputTimestamp}">
                                            <fileset dir="${project.build.directory}/backend"/>
                                            <fileset file="${project.build.directory}/${project.build.finalName}.jar"/>
                                        </zip>
                                    </target>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
