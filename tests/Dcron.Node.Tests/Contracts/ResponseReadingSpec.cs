using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Dcron.Contracts.Responses;

namespace Dcron.Node.Tests.Contracts;

/// <summary>A client reads the responses of older and newer servers.</summary>
public sealed class ResponseReadingSpec
{
    [Fact]
    public void A_missing_member_is_never_null_unless_it_is_declared_so()
    {
        var records = typeof(ApiJson).Assembly.GetExportedTypes()
            .Where(type => type is { IsAbstract: false, IsGenericType: false } && type.Namespace == typeof(ApiJson).Namespace).ToList();
        var nullability = new NullabilityInfoContext();

        Assert.Contains(typeof(JobResponse), records);
        Assert.All(records, type =>
        {
            var reader = (JsonTypeInfo)typeof(ApiJson).GetMethod(nameof(ApiJson.Reader))!.MakeGenericMethod(type).Invoke(null, null)!;
            var read = JsonSerializer.Deserialize("""{"addedLater": [1]}""", reader);

            var members = type.GetProperties().Where(member => nullability.Create(member).ReadState == NullabilityState.NotNull);
            Assert.All(members, member => Assert.NotNull(member.GetValue(read)));
        });
    }

    [Fact]
    public void A_job_keeps_its_document_and_words_of_a_later_release()
    {
        var job = Read<JobResponse>("""{"name": "backup", "newField": {"a": 1}, "revision": 3, "state": "hibernating", "recent": ["Evicted"]}""");

        Assert.Equal(("backup", 3L, "hibernating", "Evicted"), (job.Name, job.Revision, job.State, Assert.Single(job.Recent)));
        Assert.Equal(["name", "newField"], job.Document.Keys);
        Assert.Empty(job.Warnings);
    }

    [Fact]
    public void A_node_with_attempts_has_its_inherited_members()
    {
        var node = Read<NodeWithAttemptsResponse>("""{"name": "a", "linked": true, "attempts": [{"job": "backup", "startAt": "2026-11-24T07:00:00.004Z"}]}""");

        var attempt = Assert.Single(node.Attempts!);
        Assert.Equal(("a", true, "backup"), (node.Name, node.Linked, attempt.Job));
        Assert.Equal(new DateTimeOffset(2026, 11, 24, 7, 0, 0, 4, TimeSpan.Zero), attempt.StartAt);
    }

    private static T Read<T>(string json) => JsonSerializer.Deserialize(json, ApiJson.Reader<T>())!;
}
