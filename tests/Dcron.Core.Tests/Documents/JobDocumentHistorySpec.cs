using System.Text.Json;
using Dcron.Core.Documents;

namespace Dcron.Core.Tests.Documents;

public sealed class JobDocumentHistorySpec
{
    [Theory]
    [InlineData("""{"keep":5}""", true)]
    [InlineData("""{"maxAge":null}""", true)]
    [InlineData("""{"maxAge":"30d"}""", false)]
    [InlineData("""{"maxAge":"720h"}""", false)]
    [InlineData("""{"maxAge":"29d"}""", false)]
    [InlineData("""{"maxAge":"none"}""", false)]
    public void Only_an_omitted_age_is_the_default_and_an_export_keeps_the_difference(string history, bool isDefault)
    {
        var text = $$"""{"name":"j","schedule":"@daily","work":{"kind":"noop"},"history":{{history}} }""";

        Assert.True(JobDocument.TryRead(JsonElement.Parse(text), null, out var job, out _));
        Assert.True(JobDocument.TryRead(JsonElement.Parse(JobDocument.ToJson(job)), null, out var exported, out _));

        Assert.Equal(isDefault, job.History.HasDefaultAge);
        Assert.Equal(job, exported);
    }
}
