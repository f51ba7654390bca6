using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using Dcron.Contracts.Responses;

namespace Dcron.Contracts.Tests;

/// <summary>A client reads the responses of older and newer servers.</summary>
public sealed class ResponseReadingSpec
{
    private static readonly Type[] Records =
    [
        .. typeof(ApiJson)
            .Assembly.GetExportedTypes()
            .Where(type =>
                type is { IsAbstract: false, IsGenericType: false } && type.Namespace == typeof(ApiJson).Namespace
            ),
    ];

    [Fact]
    public void A_missing_member_is_null_only_if_declared_nullable()
    {
        var nullability = new NullabilityInfoContext();

        Assert.Contains(typeof(JobResponse), Records);
        Assert.All(Records, type =>
        {
            var read = Read(type, """{"addedLater": [1]}""");

            var members = type.GetProperties()
                .Where(member => nullability.Create(member).ReadState == NullabilityState.NotNull);
            Assert.All(members, member => Assert.NotNull(member.GetValue(read)));
        });
    }

    [Fact]
    public void A_job_keeps_unknown_fields_and_values_from_a_newer_release()
    {
        var job = Read<JobResponse>(
            """{"name": "backup", "newField": {"a": 1}, "revision": 3, "state": "hibernating", "recent": ["Evicted"]}"""
        );

        Assert.Equal(
            ("backup", 3L, "hibernating", "Evicted"),
            (job.Name, job.Revision, job.State, Assert.Single(job.Recent))
        );
        Assert.Equal(["name", "newField"], job.Document.Keys);
        Assert.Empty(job.Warnings);
    }

    [Fact]
    public void Deserializes_the_inherited_properties_of_a_node_response_with_attempts()
    {
        var node = Read<NodeWithAttemptsResponse>(
            """{"name": "a", "linked": true, "attempts": [{"job": "backup", "startAt": "2026-11-24T07:00:00.004Z"}]}"""
        );

        var attempt = Assert.Single(node.Attempts!);
        Assert.Equal(("a", true, "backup"), (node.Name, node.Linked, attempt.Job));
        Assert.Equal(new DateTimeOffset(2026, 11, 24, 7, 0, 0, 4, TimeSpan.Zero), attempt.StartAt);
    }

    // The sample sets every member, so this fails if the reader does not support a member's type.
    [Fact]
    public void Every_response_type_round_trips() => Assert.All(Records, type =>
        {
            var written = JsonSerializer.Serialize(
                Read(type, CreateSample(type).ToJsonString()),
                type,
                ApiJson.Writer<JobResponse>().Options
            );

            Assert.True(JsonNode.DeepEquals(CreateSample(type), JsonNode.Parse(written)), $"{type.Name}: {written}");
        });

    [Theory]
    [InlineData("[]")]
    [InlineData("""{"revision": "3"}""")]
    [InlineData("""{"revision": 1e99}""")]
    [InlineData("""{"createdAt": "soon"}""")]
    [InlineData("""{"next": [null]}""")]
    [InlineData("""{"warnings": {}}""")]
    [InlineData("""{"paused": true}""")]
    [InlineData("""{"open": [{"environment": []}]}""")]
    public void A_value_of_the_wrong_type_is_rejected(string json) =>
        Assert.Throws<JsonException>(() => Read<JobResponse>(json));

    private static JsonNode CreateSample(Type declared) =>
        (Nullable.GetUnderlyingType(declared) ?? declared) switch
        {
            var type when type == typeof(string) || type == typeof(JsonElement) => "text",
            var type when type == typeof(bool) => true,
            var type when type == typeof(DateOnly) => "2026-11-24",
            var type when type == typeof(DateTimeOffset) || type == typeof(DateTime) => "2026-11-24T07:00:00.004Z",
            { IsValueType: true } => 7,
            { GenericTypeArguments: [var item] } => new JsonArray(CreateSample(item)),
            { GenericTypeArguments: [_, var value] } => new JsonObject { ["Key"] = CreateSample(value) },
            var type => new JsonObject(
                type.GetProperties()
                    .Where(member => member.Name != nameof(DocumentResponse.Document))
                    .Select(member =>
                        KeyValuePair.Create(
                            JsonNamingPolicy.CamelCase.ConvertName(member.Name),
                            (JsonNode?)CreateSample(member.PropertyType)
                        )
                    )
            ),
        };

    private static T Read<T>(string json) => ResponseReader.Read<T>(JsonElement.Parse(json));

    private static object Read(Type type, string json) =>
        typeof(ResponseReader)
            .GetMethod(nameof(ResponseReader.Read))!
            .MakeGenericMethod(type)
            .Invoke(null, [JsonElement.Parse(json)])!;
}
