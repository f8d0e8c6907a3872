package io.dkron.agent.cloud;

import io.dkron.core.config.JoinQuery;
import java.io.IOException;
import java.io.StringReader;
import java.net.URI;
import java.net.http.HttpRequest;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.xpath.XPathConstants;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.w3c.dom.Document;
import org.w3c.dom.NodeList;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;

/** The running instances of EC2 that have a tag. */
record Ec2Instances(CloudClient client, JoinQuery query) {
    private static final Map<String, String> ADDRESSES = Map.of(
            "private_v4",
            "privateIpAddress",
            "public_v4",
            "ipAddress",
            "public_v6",
            "networkInterfaceSet/item/ipv6AddressesSet/item/ipv6Address");

    List<String> addresses() throws IOException {
        Optional<String> named = query.get("region").or(() -> client.variable("AWS_REGION"));
        String region = named.isPresent() ? named.get() : metadata("placement/region");
        String url = query.get("endpoint")
                .orElse("https://ec2." + region + ".amazonaws.com" + (region.startsWith("cn-") ? ".cn" : ""));
        // Without MaxResults there is one page.
        String form = CloudClient.form(Map.of(
                "Action",
                "DescribeInstances",
                "Version",
                "2016-11-15",
                "Filter.1.Name",
                "tag:" + query.get("tag_key").orElseThrow(),
                "Filter.1.Value.1",
                query.get("tag_value").orElseThrow(),
                "Filter.2.Name",
                "instance-state-name",
                "Filter.2.Value.1",
                "running"));
        HttpRequest.Builder request = CloudClient.post(url, form);
        keys().sign(URI.create(url).getAuthority(), region, form, Instant.now()).forEach(request::header);
        return texts(
                client.send(request),
                "/*/reservationSet/item/instancesSet/item/"
                        + ADDRESSES.get(query.get("addr_type").orElse("private_v4")));
    }

    private AwsKeys keys() throws IOException {
        Optional<AwsKeys> given =
                keys(query::get).or(() -> keys(key -> client.variable("AWS_" + key.toUpperCase(Locale.ROOT))));
        if (given.isPresent()) {
            return given.get();
        }
        String roles = "iam/security-credentials/";
        Tree role = Tree.ofJson(metadata(roles + metadata(roles)));
        return new AwsKeys(role.text("AccessKeyId"), role.text("SecretAccessKey"), role.text("Token"));
    }

    private static Optional<AwsKeys> keys(Function<String, Optional<String>> source) {
        return source.apply("access_key_id")
                .map(id -> new AwsKeys(
                        id,
                        source.apply("secret_access_key").orElse(""),
                        source.apply("session_token").orElse("")));
    }

    private String metadata(String path) throws IOException {
        String base = client.variable("AWS_EC2_METADATA_SERVICE_ENDPOINT")
                .orElse("http://169.254.169.254")
                .replaceFirst("/$", "");
        String token = client.metadata(CloudClient.to(base + "/latest/api/token")
                .header("X-aws-ec2-metadata-token-ttl-seconds", "60")
                .PUT(HttpRequest.BodyPublishers.noBody()));
        return client.metadata(
                        CloudClient.to(base + "/latest/meta-data/" + path).header("X-aws-ec2-metadata-token", token))
                .strip();
    }

    private static List<String> texts(String xml, String path) throws IOException {
        try {
            DocumentBuilderFactory parsers = DocumentBuilderFactory.newDefaultInstance();
            parsers.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
            Document answer = parsers.newDocumentBuilder().parse(new InputSource(new StringReader(xml)));
            NodeList found = (NodeList)
                    XPathFactory.newDefaultInstance().newXPath().evaluate(path, answer, XPathConstants.NODESET);
            return IntStream.range(0, found.getLength())
                    .mapToObj(i -> found.item(i).getTextContent().strip())
                    .toList();
        } catch (ParserConfigurationException | SAXException | XPathExpressionException e) {
            throw new IOException("the answer of EC2 cannot be read: " + e.getMessage(), e);
        }
    }
}
