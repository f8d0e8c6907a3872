package io.dkron.agent.cloud;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.dkron.agent.pem.OutboundTls;
import io.dkron.agent.pem.Pem;
import io.dkron.core.config.HostPort;
import io.dkron.core.config.JoinQuery;
import io.dkron.core.json.Json;
import io.dkron.core.store.TestCa;
import io.dkron.core.testing.NameServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Against a server of the test, which stands for each API, login and metadata service. */
@Tag("system")
class DiscoveryTest {
    private static final String ROLE =
            "{'AccessKeyId':'ID','SecretAccessKey':'s','Token':'t2','Expiration':'2999-01-01T00:00:00Z'}";
    private static final String INSTANCES = """
    <DescribeInstancesResponse xmlns='http://ec2.amazonaws.com/doc/2016-11-15/'><reservationSet><item><instancesSet>
    <item><privateIpAddress>10.0.0.1</privateIpAddress><ipAddress>192.0.2.1</ipAddress>
    <networkInterfaceSet><item><privateIpAddress>10.9.9.9</privateIpAddress></item></networkInterfaceSet></item>
    <item><privateIpAddress>10.0.0.2</privateIpAddress></item>
    </instancesSet></item></reservationSet></DescribeInstancesResponse>""";

    private final Map<String, String> answers = new ConcurrentHashMap<>();
    private final List<String> asked = new CopyOnWriteArrayList<>();
    private HttpServer server;
    private String host;

    @TempDir
    Path folder;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        host = "127.0.0.1:" + server.getAddress().getPort();
        server.createContext("/", this::answer);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            String line = exchange.getRequestMethod() + " " + exchange.getRequestURI();
            asked.add(line + " " + exchange.getRequestHeaders().entrySet() + " "
                    + new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            Optional<String> known =
                    answers.keySet().stream().filter(line::matches).findFirst().map(answers::get);
            exchange.sendResponseHeaders(known.isPresent() ? 200 : 403, 0);
            exchange.getResponseBody()
                    .write(known.orElse("not allowed").replace('\'', '"').getBytes(UTF_8));
        }
    }

    private List<String> found(String query) throws IOException {
        String url = "http://" + host;
        Map<String, String> environment = Map.of(
                "GCE_METADATA_HOST", host, "AZURE_AUTHORITY_HOST", url, "AZURE_POD_IDENTITY_AUTHORITY_HOST", url);
        return new Discovery(environment, OutboundTls.JDK)
                        .find(JoinQuery.parse(
                                query + (query.matches("provider=(k8s|srv).*") ? "" : " endpoint=" + url)))
                        .stream()
                        .map(HostPort::toString)
                        .toList();
    }

    private String last() {
        return asked.get(asked.size() - 1);
    }

    @Test
    void awsWithKeysInTheQuery() throws IOException {
        answers.put("POST /", INSTANCES);
        String aws = "provider=aws region=eu-west-1 access_key_id=ID secret_access_key=s session_token=t2 ";
        assertThat(found(aws + "tag_key=role tag_value=\"a b&c\"")).containsExactly("10.0.0.1:8946", "10.0.0.2:8946");
        assertThat(last())
                .contains(
                        "Credential=ID/",
                        "/eu-west-1/ec2/",
                        "security-token=[t2]",
                        "Name=tag%3Arole",
                        "Value.1=a%20b%26c");
        assertThat(found(aws + "tag_key=a tag_value=b addr_type=public_v4")).containsExactly("192.0.2.1:8946");
    }

    @Test
    void anEndpointMayHaveAPrivateCa() throws Exception {
        TestCa ca = new TestCa(folder, "company");
        TestCa.Issued issued = ca.issue("ec2");
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(new KeyManager[] {Pem.identity(issued.certificate(), issued.key())}, null, null);
        HttpsServer secure = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        secure.setHttpsConfigurator(new HttpsConfigurator(tls));
        secure.createContext("/", this::answer);
        secure.start();
        try {
            answers.put("POST /", INSTANCES);
            JoinQuery query = JoinQuery.parse("provider=aws region=eu-west-1 access_key_id=ID secret_access_key=s"
                    + " tag_key=a tag_value=b endpoint=https://127.0.0.1:"
                    + secure.getAddress().getPort());
            assertThat(new Discovery(Map.of(), OutboundTls.trusting(Pem.certificates(ca.certificate()))).find(query))
                    .hasSize(2);
            assertThatThrownBy(() -> new Discovery(Map.of(), OutboundTls.JDK).find(query))
                    .isInstanceOf(IOException.class);
        } finally {
            secure.stop(0);
        }
    }

    @Test
    void awsWithTheMachinesRole() throws Exception {
        answers.putAll(Map.of(
                "PUT /latest/api/token",
                "t1",
                "GET /latest/dynamic/instance-identity/document",
                "{'region':'eu-west-1'}",
                "GET /latest/meta-data/iam/security-credentials/",
                "node",
                "GET /latest/meta-data/iam/security-credentials/node",
                ROLE));
        assertThat(awsWith(Map.of("AWS_EC2_METADATA_DISABLED", "false"))).contains("10.0.0.1:8946");
        assertThat(last()).contains("Credential=ID/", "/eu-west-1/ec2/", "security-token=[t2]");
    }

    @Test
    void awsWithContainerCredentials() throws Exception {
        answers.put("GET /task", ROLE);
        assertThat(awsWith(Map.of(
                        "AWS_CONTAINER_CREDENTIALS_FULL_URI",
                        "http://" + host + "/task",
                        "AWS_DEFAULT_REGION",
                        "us-east-2")))
                .contains("10.0.0.1:8946");
        assertThat(last()).contains("Credential=ID/", "/us-east-2/ec2/", "security-token=[t2]");
    }

    @Test
    void awsWithAWebIdentity() throws Exception {
        answers.put("POST /", """
    <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>WEB</AccessKeyId>
    <SecretAccessKey>s</SecretAccessKey><SessionToken>t3</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration>
    </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>""");
        Path token = Files.writeString(folder.resolve("token"), "token-of-the-pod");
        assertThat(awsWith(Map.of(
                        "AWS_WEB_IDENTITY_TOKEN_FILE",
                        token.toString(),
                        "AWS_ROLE_ARN",
                        "arn:aws:iam::123456789012:role/dkron",
                        "AWS_REGION",
                        "us-east-2")))
                .contains("10.0.0.1:8946");
        assertThat(asked.get(0)).contains("WebIdentityToken=token-of-the-pod");
        assertThat(last()).contains("Credential=WEB/", "security-token=[t3]");
    }

    @Test
    void awsWithAProfile() throws Exception {
        Files.writeString(Files.createDirectory(folder.resolve(".aws")).resolve("config"), """
    [profile jobs]
    region = ap-south-1
    aws_access_key_id = PROFILE
    aws_secret_access_key = s
    """);
        assertThat(awsWith(Map.of("AWS_PROFILE", "jobs"))).contains("10.0.0.1:8946");
        assertThat(last()).contains("Credential=PROFILE/", "/ap-south-1/ec2/");
    }

    @Test
    void awsWithoutCredentialsSaysSo() throws Exception {
        assertThat(awsWith(Map.of("AWS_REGION", "us-east-2"))).contains("IOException: no AWS credentials");
        assertThat(asked).isEmpty();
    }

    /** What a lookup prints in a process with only these variables, since the SDK reads the real environment. */
    private String awsWith(Map<String, String> variables) throws IOException, InterruptedException {
        answers.put("POST /ec2", INSTANCES);
        String url = "http://" + host;
        Path output = folder.resolve("output");
        ProcessBuilder lookup = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Lookup.class.getName(),
                        "provider=aws tag_key=a tag_value=b endpoint=" + url + "/ec2")
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        lookup.environment().clear();
        lookup.environment()
                .putAll(Map.of(
                        "HOME",
                        folder.toString(),
                        "AWS_EC2_METADATA_DISABLED",
                        "true",
                        "AWS_EC2_METADATA_SERVICE_ENDPOINT",
                        url,
                        "AWS_METADATA_SERVICE_TIMEOUT",
                        "60",
                        "AWS_ENDPOINT_URL",
                        url));
        lookup.environment().putAll(variables);
        Process process = lookup.start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        return Files.readString(output);
    }

    static final class Lookup {
        public static void main(String[] query) throws IOException {
            System.out.println(new Discovery(System.getenv(), OutboundTls.JDK).find(JoinQuery.parse(query[0])));
        }
    }

    @Test
    void aRefusalIsTold() {
        assertThatThrownBy(
                        () -> found("provider=aws region=r tag_key=a tag_value=b access_key_id=i secret_access_key=s"))
                .hasMessage("127.0.0.1 answered 403 not allowed");
    }

    @Test
    void gcePageByPage() throws IOException {
        String one =
                "{'status':'%s','zone':'zones/%s','tags':{'items':['%s']},'networkInterfaces':[{'networkIP':'10.0.0.%d'}]}";
        String list = "GET /compute/v1/projects/shop/aggregated/instances.maxResults=100&";
        answers.putAll(Map.of(
                "GET /computeMetadata/v1/project/project-id",
                "shop",
                "GET /computeMetadata/v1/instance/service-accounts/default/token",
                "{'access_token':'t'}",
                list + "return.*",
                "{'nextPageToken':'p2','items':{'a':{'warning':{}},'b':{'instances':["
                        + String.join(
                                ",",
                                one.formatted("RUNNING", "eu-a", "dkron", 1),
                                one.formatted("TERMINATED", "eu-a", "dkron", 2),
                                one.formatted("RUNNING", "us-a", "dkron", 3),
                                one.formatted("RUNNING", "eu-a", "web", 4))
                        + "]}}}",
                list + "pageToken=p2.*",
                "{'items':{'c':{'instances':[" + one.formatted("RUNNING", "eu-c", "dkron", 5) + "]}}}"));
        assertThat(found("provider=gce tag_value=dkron zone_pattern=eu-.*"))
                .containsExactly("10.0.0.1:8946", "10.0.0.5:8946");
        assertThat(asked.get(0)).contains("flavor=[Google]");
        assertThat(last()).contains("Bearer t");
    }

    @Test
    void aServiceAccountSignsItsRequest() throws Exception {
        KeyPair keys = KeyPairGenerator.getInstance("RSA").generateKeyPair();
        Path file = Files.write(
                folder.resolve("key.json"),
                Json.write(Map.of(
                        "type",
                        "service_account",
                        "client_email",
                        "node@shop",
                        "project_id",
                        "shop",
                        "token_uri",
                        "http://" + host + "/token",
                        "private_key",
                        "-----BEGIN PRIVATE KEY-----\n"
                                + Base64.getMimeEncoder()
                                        .encodeToString(keys.getPrivate().getEncoded())
                                + "\n-----END PRIVATE KEY-----\n")));
        answers.putAll(Map.of("POST /token", "{'access_token':'t'}", "GET /compute/v1/projects/shop/.*", "{}"));
        assertThat(found("provider=gce tag_value=a credentials_file=" + file)).isEmpty();
        String[] token =
                asked.get(0).replaceFirst(".*assertion=([^&]*).*", "$1").split("\\.");
        Signature rsa = Signature.getInstance("SHA256withRSA");
        rsa.initVerify(keys.getPublic());
        rsa.update((token[0] + "." + token[1]).getBytes(UTF_8));
        assertThat(rsa.verify(Base64.getUrlDecoder().decode(token[2]))).isTrue();
        assertThat(Json.readObject(Base64.getUrlDecoder().decode(token[1]))).containsEntry("iss", "node@shop");
    }

    @Test
    void azureByTagAndByScaleSet() throws IOException {
        String page =
                "{'nextLink':%s,'value':[{'tags':{'role':'%s'},'properties':{'ipConfigurations':[{'properties':{'privateIPAddress':'10.0.0.%d'}}]}}]}";
        answers.putAll(Map.of(
                "POST /ten/oauth2/v2.0/token",
                "{'access_token':'app'}",
                "GET /metadata/identity/oauth2/token.*",
                "{'access_token':'machine'}",
                "GET /metadata/instance/compute.*",
                "{'subscriptionId':'s'}",
                "GET /subscriptions/s/providers/Microsoft.Network/networkInterfaces.*",
                page.formatted("'http://" + host + "/more'", "web", 1),
                "GET /more",
                page.formatted("null", "dkron", 2),
                "GET /subscriptions/s/resourceGroups/g/providers/Microsoft.Compute/virtualMachineScaleSets/v/networkInterfaces.*",
                page.formatted("null", "", 3)));
        assertThat(
                        found(
                                "provider=azure tag_name=role tag_value=dkron tenant_id=ten client_id=c subscription_id=s secret_access_key=a+b="))
                .containsExactly("10.0.0.2:8946");
        assertThat(asked.get(0)).contains("client_secret=a%2Bb%3D");
        assertThat(last()).contains("Bearer app");
        assertThat(found("provider=azure resource_group=g vm_scale_set=v")).containsExactly("10.0.0.3:8946");
        assertThat(last()).contains("Bearer machine");
    }

    private Path kubeconfig() throws IOException {
        return Files.writeString(folder.resolve("config"), """
    current-context: c
    contexts: [{name: c, context: {cluster: k, user: u, namespace: jobs}}]
    clusters: [{name: k, cluster: {server: "http://%s"}}]
    users: [{name: u, user: {token: t}}]""".formatted(host));
    }

    @Test
    void podsOnTheHostNetworkAreJoinedAtTheirHostPort() throws IOException {
        pods("gossip", "7000", "inner");
        assertThat(found("provider=k8s namespace=jobs host_network=true kubeconfig=" + kubeconfig()))
                .containsExactly("192.0.2.1:30946", "192.0.2.1:7000");
    }

    @Test
    void aPodWithAWrongAnnotationDoesNotHideTheOthers() throws IOException {
        pods("unknown", "0", "70000", "-1", "99999999999", "gossip");
        assertThat(found("provider=k8s namespace=jobs kubeconfig=" + kubeconfig()))
                .containsExactly("10.0.0.1:8000");
    }

    private void pods(String... annotations) {
        String pod = """
    {'status':{'phase':'Running','podIP':'10.0.0.1','hostIP':'192.0.2.1'},
    'metadata':{'name':'p','annotations':{'consul.hashicorp.com/auto-join-port':'%s'}},
    'spec':{'containers':[{'ports':[{'name':'gossip','containerPort':8000,'hostPort':30946},
    {'name':'inner','containerPort':8001}]}]}}""";
        answers.put(
                "GET /api/v1/namespaces/jobs/pods.*",
                Stream.of(annotations).map(pod::formatted).collect(Collectors.joining(",", "{'items':[", "]}")));
    }

    @Test
    void podsThatRun() throws IOException {
        Path file = kubeconfig();
        answers.put("GET /api/v1/namespaces/jobs/pods.labelSelector=app%3Ddkron", """
    {'items':[{'status':{'phase':'Running','podIP':'10.0.0.1'}},{'status':{'phase':'Failed','podIP':'10.0.0.2'}},
    {'status':{'phase':'Running','podIP':'fd00::3'},'spec':{'containers':[{'ports':[{'name':'g','containerPort':9}]}]},
    'metadata':{'annotations':{'consul.hashicorp.com/auto-join-port':'g'}}}]}""");
        assertThat(found("provider=k8s label_selector=app=dkron kubeconfig=" + file))
                .containsExactly("10.0.0.1:8946", "[fd00::3]:9");
        assertThat(last()).contains("Bearer t");
    }

    @Test
    void aPodUsesItsServiceAccount() throws IOException {
        Files.copy(new TestCa(folder, "k").certificate(), folder.resolve("ca.crt"));
        Files.writeString(folder.resolve("token"), "t\n");
        Files.writeString(folder.resolve("namespace"), "jobs");
        KubernetesLogin login =
                KubernetesLogin.ofPod(new CloudClient(Map.of("KUBERNETES_SERVICE_HOST", "::1")), folder);
        assertThat(List.of(login.server(), login.token(), login.namespace()))
                .containsExactly("https://[::1]:443", "t", "jobs");
    }

    @Test
    void serviceRecords() throws IOException {
        try (NameServer dns = new NameServer(new HostPort("s1.example", 7946))) {
            assertThat(found(dns.query())).containsExactly("s1.example:7946");
        }
    }
}
