<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>io.dkron</groupId>
        <artifactId>dkron-connectors</artifactId>
        <version>${revision}</version>
    </parent>
    <artifactId>dkron-backends</artifactId>
    <packaging>jar</packaging>
    <name>Dkron :: Connectors :: Backends</name>
    <description>The connectors that bring a client of their own, each with it in an archive, and the loader that keeps them apart.</description>
    <dependencies>
        <dependency>
            <groupId>io.dkron</groupId>
            <artifactId>dkron-core</artifactId>
            <scope>provided</scope>
        </dependency>
        <!-- Only so that Maven builds them first, also when it is told to build no more than this module needs. -->
        <dependency>
            <groupId>io.dkron</groupId>
            <artifactId>dkron-connector-consul</artifactId>
            <version>${project.version}</version>
            <type>pom</type>
            <scope>provided</scope>
            <exclusions>
                <exclusion>
                    <groupId>*</groupId>
                    <artifactId>*</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <dependency>
            <groupId>io.dkron</groupId>
            <artifactId>dkron-connector-dynamodb</artifactId>
            <version>${project.version}</version>
            <type>pom</type>
            <scope>provided</scope>
            <exclusions>
                <exclusion>
                    <groupId>*</groupId>
                    <artifactId>*</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <dependency>
            <groupId>io.dkron</groupId>
            <artifactId>dkron-connector-etcd</artifactId>
            <version>${project.version}</version>
            <type>pom</type>
            <scope>provided</scope>
            <exclusions>
                <exclusion>
                    <groupId>*</groupId>
                    <artifactId>*</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <dependency>
            <groupId>io.dkron</groupId>
            <artifactId>dkron-connector-postgres</artifactId>
            <version>${project.version}</version>
            <type>pom</type>
            <scope>provided</scope>
            <exclusions>
                <exclusion>
                    <groupId>*</groupId>
                    <artifactId>*</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <dependency>
            <groupId>io.dkron</groupId>
            <artifactId>dkron-connector-redis</artifactId>
            <version>${project.version}</version>
            <type>pom</type>
            <scope>provided</scope>
            <exclusions>
                <exclusion>
                    <groupId>*</groupId>
                    <artifactId>*</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <dependency>
            <groupId>io.dkron</groupId>
            <artifactId>dkron-connector-zookeeper</artifactId>
            <version>${project.version}</version>
            <type>pom</type>
            <scope>provided</scope>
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
        <dependency>
            <groupId>io.dkron</groupId>
            <artifactId>dkron-core</artifactId>
            <type>test-jar</type>
        </dependency>
    </dependencies>
    <build>
        <plugins>
            <plugin>
                <artifactId>maven-antrun-plugin</artifactId>
                <executions>
                    <execution>
                        <!-- The folders of the connectors say what there is; each of them must have been built. -->
                        <id>collect</id>
                        <phase>prepare-package</phase>
                        <goals>
                            <goal>run</goal>
                        </goals>
                        <configuration>
                            <target>
                                <property name="to" value="${project.build.outputDirectory}/io/dkron/connectors/backends"/>
                                <delete failonerror="false">
                                    <fileset dir="${project.build.outputDirectory}" includes="**/*.backend **/*.zip"/>
                                </delete>
                                <resources id="missing">
                                    <fileset dir="${project.basedir}/.." includes="*/src/main/backend/index">
                                        <not>
                                            <present targetdir="${project.basedir}/..">
                                                <regexpmapper from="^(.*)[/\\]src[/\\].*$$" to="\1/target/backend.zip"/>
                                            </present>
                                        </not>
                                    </fileset>
                                </resources>
                                <fail message="not built, so the distribution would lack a backend: ${toString:missing}; make it a dependency of this module">
                                    <condition>
                                        <resourcecount refid="missing" when="greater" count="0"/>
                                    </condition>
                                </fail>
                                <concat destfile="${to}/index" fixlastline="true" force="true">
                                    <fileset dir="${project.basedir}/.." includes="*/src/main/backend/index"/>
                                </concat>
                                <!-- Not named as archives are: a server opens those within its libraries, and unpacks them at each start. -->
                                <copy todir="${to}" preservelastmodified="true">
                                    <fileset dir="${project.basedir}/.." includes="*/target/backend.zip"/>
                                    <regexpmapper from="^(.*)[/\\]target[/\\]backend.zip$$" to="\1.backend"/>
                                </copy>
                            </target>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
