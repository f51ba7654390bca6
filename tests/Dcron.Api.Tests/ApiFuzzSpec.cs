using System.Text;
using System.Text.Json;
using CsCheck;
using Dcron.Api.Tests.Description;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Dcron.Api.Tests;

/// <summary>Sends malformed, huge, deeply nested, wrongly typed and hostile requests to every endpoint in the OpenAPI
/// document. Runs alone, because it measures memory.</summary>
[Collection(nameof(ApiFuzzSpec))]
[CollectionDefinition(nameof(ApiFuzzSpec), DisableParallelization = true)]
public sealed class ApiFuzzSpec : ApiSpec
{
    private const int Requests = 10_000;
    private const int WarmUpRequests = 2_000;
    private const long MaxGrowth = 32 << 20;

    private static readonly Gen<string> Words = Gen.OneOf(
        Gen.OneOf(
            "backup",
            "holidays",
            "all",
            "*",
            "..",
            "%",
            "%2e%2e%2f",
            "",
            " ",
            "\0",
            "\uFFFF",
            "é",
            "😀",
            "null",
            "-1",
            "0",
            "1e400",
            "99999999999999999999",
            "2026-11-24T07:00:00Z",
            "9999-12-31T23:59:59Z",
            "@every 1ms",
            "* * * * * *",
            "H H 31 2 *"
        ),
        Gen.OneOf(
            "backup.20261124T070000Z",
            "' OR 1=1 --",
            "<script>alert(1)</script>",
            "${jndi:ldap://x}",
            "\r\nX-Injected: 1",
            new string('a', 5000),
            new string('(', 500) + "a+" + new string(')', 500)
        ),
        Gen.String
    );

    private static readonly Gen<string> Junk = Gen.OneOf(
        NestedJson(3),
        Gen.Select(NestedJson(3), Gen.Int[0, 40], (v, cut) => v.Length > cut ? v[..cut] : v),
        Gen.Select(Gen.Int[1, 5000], Gen.Bool, (depth, arrays) =>
            arrays ? new string('[', depth) : string.Concat(Enumerable.Repeat("{\"a\":", depth))
        ),
        Gen.Int[0, 100]
            .Select(size =>
                size == 0
                    ? $"{{\"description\": \"{new string('x', 1_100_000)}\"}}"
                    : $"[{string.Join(',', Enumerable.Repeat("{}", size))}]"
            ),
        Gen.String
    );

    private static readonly Gen<string> ContentTypes = Gen.Frequency(
        (12, Gen.Const("")),
        (
            1,
            Gen.OneOf(
                "text/plain",
                "application/json; charset=utf-16",
                "application/x-ndjson",
                "application/xml",
                "text/calendar"
            )
        )
    );

    private static readonly Gen<(string Name, string Value)[]> Headers = Gen.Select(
        Gen.OneOf(
            "If-Match",
            "If-None-Match",
            "Idempotency-Key",
            "Last-Event-ID",
            "Content-Encoding",
            "Accept",
            "Accept-Encoding",
            "Range",
            "X-Forwarded-Host",
            "X-HTTP-Method-Override",
            "Expect",
            "Cookie"
        ),
        Words,
        (name, value) => (name, new string([.. value.Where(c => c is >= ' ' and <= '~')]))
    ).Array[0, 2];

    [Fact]
    public async Task No_request_causes_an_internal_error_or_leaks_memory()
    {
        var gen = Gen.OneOf(
            Host.Contract.Operations.Select(RequestsTo)
                .Append(
                    Gen.Select(Words, Words, (a, b) =>
                        new Request("GET", $"/api/{Escaped(a)}/{Escaped(b)}", "", null, [])
                    )
                )
                .ToArray()
        );
        await SendAsync(gen, WarmUpRequests);
        var before = MeasureRetainedBytes();
        await SendAsync(gen, Requests - WarmUpRequests);

        var grown = MeasureRetainedBytes() - before;
        Assert.True(grown < MaxGrowth, $"{Requests - WarmUpRequests} requests left {grown >> 10} KiB behind.");
    }

    private async Task SendAsync(Gen<Request> gen, int count) =>
        await gen.Seeded()
            .SampleAsync(
                async request =>
                {
                    if (Client.Commands.Count > 100)
                        ApiWorld.Reset(Client);
                    var content =
                        request.Body is null || request.Method == "GET" || request.IsRejectedByKestrel
                            ? null
                            : ApiHost.Json(Encoding.UTF8.GetBytes(request.Body), request.Type);
                    var answer = await Host.SendAsync(
                        HttpMethod.Parse(request.Method),
                        request.Target,
                        content,
                        message =>
                        {
                            foreach (var (name, value) in request.Headers)
                                if (!message.Headers.TryAddWithoutValidation(name, value))
                                    content?.Headers.TryAddWithoutValidation(name, value);
                        }
                    );
                    Assert.True(
                        answer.Status is < 500 or 503,
                        $"{request} was answered by {answer.Status}: {answer.Text}"
                    );
                },
                iter: count,
                // The fake cluster is not thread-safe.
                threads: 1
            );

    private Gen<Request> RequestsTo(ApiOperation operation)
    {
        var examples = ApiExample.ForOperation(operation).ToList();
        var schema = operation.Bodies.Select(b => b.Value!["schema"]!["$ref"]).FirstOrDefault(r => r is not null);
        var bodies = schema is null
            ? Junk
            : Gen.Frequency(
                (
                    3,
                    new SchemaValues(Host.Contract.Document).GenerateValues(
                        operation.Bodies.First().Value!["schema"]!.AsObject()
                    )
                ),
                (1, Junk)
            );
        var type = operation.Bodies.Select(b => b.Key).FirstOrDefault("application/json");
        var names = operation
            .Parameters.Where(p => (string?)p["in"] == "query")
            .Select(p => (string)p["name"]!)
            .Append("x")
            .ToArray();
        var query = Gen.Select(Gen.OneOf(names), Words, (name, value) => $"{name}={Escaped(value)}")
            .Array[0, 3]
            .Select(parts => parts.Length == 0 ? "" : "?" + string.Join('&', parts));
        var path = Gen.Select(Gen.Int[0, 2], Words, (dice, word) =>
            dice > 0
                ? ApiExample.GetExamplePath(operation)
                : System.Text.RegularExpressions.Regex.Replace(
                    operation.Path,
                    @"\{\w+}",
                    _ => Escaped(word),
                    System.Text.RegularExpressions.RegexOptions.None,
                    TimeSpan.FromSeconds(1)
                )
        );
        return Gen.Select(path, query, bodies.Null(), ContentTypes, Headers, (p, q, body, other, headers) =>
            new Request(operation.Method, p + q, other.Length > 0 ? other : type, body, headers)
        );
    }

    private static long MeasureRetainedBytes()
    {
        GC.Collect();
        GC.WaitForPendingFinalizers();
        return GC.GetTotalMemory(forceFullCollection: true);
    }

    private static string Escaped(string text) => Uri.EscapeDataString(text);

    private static Gen<string> NestedJson(int depth)
    {
        var scalars = Gen.OneOf(
            Words.Select(w => JsonSerializer.Serialize(w)),
            Gen.OneOf("null", "true", "-1", "1e400", "99999999999999999999", "0.5", "\"\\ud800\"", "\"\\u0000\"")
        );
        if (depth == 0)
            return scalars;
        var inner = NestedJson(depth - 1);
        var member = Gen.Select(Words, inner, (name, value) => $"{JsonSerializer.Serialize(name)}: {value}");
        return Gen.OneOf(
            scalars,
            inner.Array[0, 3].Select(items => $"[{string.Join(", ", items)}]"),
            member.Array[0, 5].Select(members => $"{{{string.Join(", ", members)}}}")
        );
    }

    private sealed record Request(
        string Method,
        string Target,
        string Type,
        string? Body,
        (string Name, string Value)[] Headers
    )
    {
        private static readonly int MaxRequestLineSize = new KestrelServerLimits().MaxRequestLineSize;

        /// <summary>Kestrel answers such a request line at once and closes the connection. A client that is still
        /// sending a body would get a broken pipe instead of the answer.</summary>
        public bool IsRejectedByKestrel =>
            $"{Method} {Target} HTTP/1.1\r\n".Length > MaxRequestLineSize
            || Target.Split('?')[0].Contains("%00", StringComparison.Ordinal);

        public override string ToString() =>
            $"{Method} {Truncate(Target)} [{string.Join(", ", Headers)}] {Type} {Truncate(Body ?? "")}";

        private static string Truncate(string text) => text.Length > 500 ? text[..500] + "..." : text;
    }
}
