using System.Text.Json.Nodes;
using Dcron.Connectors.Protobuf;
using Dcron.Connectors.Tests.Servers;
using Dcron.Runners.Attempts;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Dcron.Connectors.Tests;

public sealed class GrpcSpec(GrpcServer server)
{
    private static readonly TypeRegistry Types = TypeRegistry.FromMessages(Slip.Descriptor);

    [Theory]
    [InlineData(
        """{"fullName": "Zoë \"Z\"", "i32": -2147483648, "i64": "-9223372036854775808", "u32": 4294967295, "u64": "18446744073709551615"}"""
    )]
    [InlineData(
        """{"full_name": "a", "s32": -1, "s64": -2, "f32": "3", "f64": 4, "sf32": -5, "sf64": -6, "i32": 1e3, "due": null}"""
    )]
    [InlineData(
        """{"ratio": 0.1, "amounts": [1.5, "NaN", "-Infinity", 0], "scan": "AP8=", "states": ["PAID", 0, 7], "cash": false}"""
    )]
    [InlineData(
        """{"parts": {"0": {}, "-7": {"iban": "x", "note": null}}, "due": "2026-11-24T08:00:00+01:00", "note": {"a": [1, null]}}"""
    )]
    [InlineData(
        """{"extras": [{"i32": 1, "@type": "x/billing.Slip"}, {"@type": "x/google.protobuf.Timestamp", "value": "2026-11-24T07:00:00Z"}]}"""
    )]
    public async Task Reads_and_writes_JSON_as_generated_code_does(string body)
    {
        var meant = new JsonParser(JsonParser.Settings.Default.WithTypeRegistry(Types)).Parse<Slip>(body);
        var shown = new JsonFormatter(JsonFormatter.Settings.Default.WithTypeRegistry(Types)).Format(meant);

        var output = await Attempt.AssertSucceedsAsync(GrpcWork("Echo", body));

        Assert.Contains(server.Calls, call => call.Slip.Equals(meant));
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(shown), JsonNode.Parse(output)), output);
    }

    [Theory]
    [InlineData("Echo", "", "{}\n")]
    [InlineData(
        "Echo",
        """{"i64": 9007199254740993, "scan": "_w"}""",
        "{\"i64\":\"9007199254740993\",\"scan\":\"/w==\"}\n"
    )]
    [InlineData("EchoAll", "", "")]
    [InlineData("EchoAll", """{"i32": 1} {"i32": 2}""", "{\"i32\":1}\n{\"i32\":2}\n")]
    public async Task Writes_one_line_per_response_message(string method, string body, string output) =>
        Assert.Equal(output, await Attempt.AssertSucceedsAsync(GrpcWork(method, body)));

    [Theory]
    [InlineData("Echo", """{"name": 1}""", "work.body.name is no field of billing.Slip, which has: fullName, i32")]
    [InlineData(
        "Echo",
        """{"parts": {"1": {"u32": -1}}}""",
        "work.body.parts.1.u32 must be a whole number from 0 to 4294967295"
    )]
    [InlineData("Echo", """{"i64": 1.5}""", "work.body.i64 must be a whole number")]
    [InlineData("Echo", """{"ratio": 1e99}""", "work.body.ratio must be a number")]
    [InlineData("Echo", """{"states": ["LOST"]}""", "work.body.states[0] must be one of OPEN, PAID")]
    [InlineData("Echo", """{"cash": true, "iban": "x"}""", "work.body.iban is given beside cash")]
    [InlineData("Echo", """{"due": "soon"}""", "work.body.due must be a google.protobuf.Timestamp")]
    [InlineData(
        "Echo",
        """{"extras": [{"@type": "x/a.B"}]}""",
        "work.body.extras[0].@type must name a type that the server knows"
    )]
    [InlineData("Echo", "${secret:bus}", "work.body is not JSON")]
    [InlineData("Echo", "{} {}", "work.body has 2 requests, and Echo takes one")]
    [InlineData("Close", "", "work.url: billing.Payroll has no method 'Close'; it has Echo, EchoAll")]
    [InlineData("../billing.Tax/Echo", "", "work.url: the server has no service 'billing.Tax'; it has billing.Payroll")]
    public Task Names_the_field_that_does_not_match_the_server_schema(string method, string body, string reason) =>
        Attempt.AssertFailsAsync(GrpcWork(method, body), $"not sent: {reason}");

    [Fact]
    public void Reports_a_response_that_cannot_be_decoded() =>
        Assert.StartsWith(
            "[2 bytes that cannot be shown",
            new ProtobufToJson(Types).Format(Slip.Descriptor, [10, 99]),
            StringComparison.Ordinal
        );

    [Fact]
    public async Task Decides_the_outcome_by_status_and_masks_secrets_in_responses()
    {
        const string body = """{"fullName": "${secret:bus}"}""";
        Assert.Equal(
            RunEnd.Failed("status 6 (AlreadyExists), expected 0: ***", 6),
            await new Attempt(GrpcWork("Refuse", body)).Completion
        );
        Assert.Equal(RunEnd.Succeeded(6), await new Attempt(GrpcWork("Refuse", body, 6)).Completion);
        await Attempt.AssertFailsAsync(GrpcWork("Echo", body, 6), "status 0 (OK), expected 6");
        await Attempt.AssertFailsAsync(
            GrpcWork("Refuse", $$"""{"fullName": "{{new string('x', 3000)}}"}"""),
            "the end of the output says why"
        );
        Assert.Equal("{\"fullName\":\"***\"}\n", await Attempt.AssertSucceedsAsync(GrpcWork("Echo", body)));
    }

    [Fact]
    public async Task Sends_the_headers_of_the_job_and_of_the_attempt()
    {
        var headers = new Dictionary<string, string>
        {
            ["Authorization"] = "${secret:bus}",
            ["seal-bin"] = "AP8=",
            ["idempotency-key"] = "own",
        };
        await Attempt.AssertSucceedsAsync(
            new
            {
                kind = "grpc",
                url = $"{server.Url}/Echo",
                headers,
            }
        );

        var sent = server.Calls.Single(call => call.Headers.GetValue("authorization") == Attempt.Password).Headers;
        Assert.Equal([0, 255], sent.GetValueBytes("seal-bin"));
        Assert.Equal(Attempt.Trace, sent.GetValue("traceparent"));
        Assert.Equal(
            ("own", "l%C3%B6hne.20261124T070000Z"),
            (sent.GetValue("idempotency-key"), sent.GetValue("x-dcron-execution-id"))
        );
    }

    [Fact]
    public async Task Verifies_the_server_certificate_according_to_the_job_TLS_settings()
    {
        using var otherCa = new ServerFolder();
        await Attempt.AssertSucceedsAsync(With(new { caFile = server.CaFile }));
        await Attempt.AssertSucceedsAsync(With(new { skipVerify = true }));
        await Attempt.AssertFailsAsync(With(null), "certificate");
        await Attempt.AssertFailsAsync(With(new { caFile = otherCa.Certificate }), "certificate");
        await Attempt.AssertFailsAsync(With(new { caFile = otherCa.Key + ".none" }), "work.tls.caFile cannot be read");

        object With(object? tls) =>
            new
            {
                kind = "grpc",
                url = $"{server.TlsUrl}/Echo",
                tls,
            };
    }

    [Fact]
    public Task Fails_with_an_explanation_when_the_server_lacks_gRPC_reflection() =>
        Attempt.AssertFailsAsync(
            new
            {
                kind = "grpc",
                url = $"{server.UrlWithoutReflection}/Echo",
                expectedStatus = 12,
            },
            "the server offers no reflection"
        );

    [Fact]
    public async Task Stopping_cancels_the_call_and_fails_even_if_Cancelled_is_expected()
    {
        await Attempt.AssertStopsAsync(GrpcWork("Hang", """{"fullName": "stopped"}""", 1), attempt =>
            attempt.Output.Length > 0
        );
        await Attempt.UntilAsync(
            () => server.CancelledCalls.Contains("stopped"),
            () => "the server still has the call"
        );
    }

    private object GrpcWork(string method, string body, int expectedStatus = 0) =>
        new
        {
            kind = "grpc",
            url = $"{server.Url}/{method}",
            body,
            expectedStatus,
        };
}
