using System.Text.Json;
using System.Text.Json.Nodes;
using CsCheck;
using Dcron.Api.Http;
using Dcron.Api.Native;
using Dcron.Core.Calendars;
using Dcron.Core.Documents;
using Dcron.Core.Primitives;

namespace Dcron.Api.Tests.Description;

/// <summary>Checks the request schemas against the code that parses the requests.</summary>
public sealed class DocumentSchemaSpec : ApiSpec
{
    private const string UnknownField = "zzzzzzzzzzzz";

    // Fields with rules that a schema cannot express: the syntax of a text, the range of a duration, or a constraint
    // across fields.
    private static readonly string[] FieldsWithExtraRules =
    [
        "name",
        "schedule",
        "timezone",
        "expiresAt",
        "jitter",
        "timeout",
        "killGrace",
        "calendars",
        "after.jobs",
        "target.wait",
        "target.independent",
        "misfire.window",
        "retry.delay",
        "retry.maxDelay",
        "history.maxAge",
        "copyOutput",
        "work.arguments",
        "work.url",
        "work.expectedBody",
        "work.memoryLimit",
        "work.outputEncoding",
        "work.tls",
        "work.tls.caFile",
        "dates",
        "windows",
        "appliesTo",
        "from",
        "inputs",
        "work.body",
        "work.user",
        "work.password",
        "work.token",
        "work.mechanism",
        "work.topic",
        "work.durable",
        "work.autoDelete",
        "work.exclusive",
        "work.credentials",
        "work.nkeySeed",
        "work.tlsHandshakeFirst",
        "work.routingKey",
        "cooldown",
        "runbook",
        "alerts.keepFiringFor",
        "expect.doneBy",
        "expect.timezone",
        "expect.startsWithin",
        "expect.runsAtMost",
        "expect.runsAtLeast",
        "work.successExitCodes",
        "work.noRetryExitCodes",
        "pauseAfterFailures",
    ];

    private SchemaValues Schemas => new(Host.Contract.Document);

    public static TheoryData<string, string> Documents =>
        new()
        {
            { "putJob", "JobDocument" },
            { "putCalendar", "CalendarDocument" },
            { "runJob", "RunRequest" },
            { "previewJob", "PreviewRequest" },
            { "backfillJob", "BackfillRequest" },
        };

    [Theory]
    [MemberData(nameof(Documents))]
    public void The_schema_has_the_same_fields_as_the_parser(string operation, string schema)
    {
        foreach (var (_, found, plain, whole) in Schemas.EnumerateObjects(SchemaOf(schema)))
        {
            plain[UnknownField] = 1;

            var known = Read(operation, whole(plain))
                .Problems.Single(p => p.Field.EndsWith(UnknownField, StringComparison.Ordinal))
                .Message.Split("valid fields: ")[1]
                .Split(", ");
            Assert.Equal(
                known.Order(StringComparer.Ordinal),
                found["properties"]!.AsObject().Select(p => p.Key).Order(StringComparer.Ordinal)
            );
        }
    }

    [Fact]
    public void The_job_schema_lists_fields_in_serialization_order() =>
        Assert.Equal(JobDocument.FieldNames, SchemaOf("JobDocument")["properties"]!.AsObject().Select(p => p.Key));

    [Theory]
    [MemberData(nameof(Documents))]
    public void The_schema_has_the_same_defaults_as_the_parser(string operation, string schema)
    {
        foreach (var (path, found, plain, whole) in Schemas.EnumerateObjects(SchemaOf(schema)))
        {
            foreach (
                var (name, property) in found["properties"]!.AsObject().Where(p => p.Value!["default"] is not null)
            )
            {
                var without = Read(operation, whole(plain.DeepClone().AsObject()));
                var said = plain.DeepClone().AsObject();
                said[name] = property!["default"]!.DeepClone();
                var with = Read(operation, whole(said));

                Assert.Empty(with.Problems);
                Assert.True(
                    with.Document == without.Document,
                    $"{schema}: '{name}' at '{path}' is not {said[name]!.ToJsonString()} where it is left out: {without.Document}"
                );
            }
        }
    }

    [Theory]
    [MemberData(nameof(Documents))]
    public void The_schema_accepts_and_rejects_the_same_documents_as_the_parser(string operation, string schema)
    {
        var body = Host.Contract.Operations.Single(o => o.Id == operation).RequestSchemaName(JsonReply.ContentType);
        Schemas
            .GenerateValues(SchemaOf(schema))
            .Seeded()
            .Sample(
                text =>
                {
                    var value = JsonDocument.Parse(text).RootElement;
                    var problems = Read(operation, value).Problems;
                    if (Host.Contract.Validate(body, value) is { } wrong)
                        Assert.True(problems.Count > 0, $"The reader takes what the schema refuses: {wrong}\n{text}");
                    else
                        Assert.True(
                            problems.All(p => FieldsWithExtraRules.Contains(p.Field.Split('[')[0])),
                            $"The schema takes what the reader refuses: {string.Join("; ", problems)}\n{text}"
                        );
                },
                iter: 2000,
                threads: 1
            );
    }

    private JsonObject SchemaOf(string name) => Host.Contract.Document["components"]!["schemas"]![name]!.AsObject();

    private static (string? Document, IReadOnlyList<Problem> Problems) Read(string operation, JsonObject document) =>
        Read(operation, JsonDocument.Parse(document.ToJsonString()).RootElement);

    private static (string? Document, IReadOnlyList<Problem> Problems) Read(string operation, JsonElement document)
    {
        switch (operation)
        {
            case "putJob":
                return JobDocument.TryRead(document, JobId.Parse("backup"), out var job, out var inJob)
                    ? (JobDocument.ToJson(job), inJob)
                    : (null, inJob);
            case "previewJob":
                return PreviewApi.TryReadDraftJob(document, out var would, out var inPreview)
                    ? (JobDocument.ToJson(would), inPreview)
                    : (null, inPreview);
            case "putCalendar":
                return CalendarDocument.TryRead(
                    document,
                    CalendarId.Parse("holidays"),
                    out var calendar,
                    out var inCalendar
                )
                    ? (CalendarDocument.ToJson(calendar), inCalendar)
                    : (null, inCalendar);
            case "runJob":
                var run = RunDocument.Read(document, out var inRun);
                return (
                    $"{run.IgnoresOverlapPolicy} {run.Overrides.Environment.Count} {run.Overrides.Arguments.Length}",
                    inRun
                );
            default:
                var asked = BackfillRequest.Read(document);
                return ($"{asked.From} {asked.To} {asked.MaxParallel} {asked.DryRun}", asked.Problems);
        }
    }
}
