using System.Text.Json;
using Dcron.Core.Primitives;
using Dcron.Core.Work;

namespace Dcron.Api.Tests.Dkron;

public sealed class DkronProcessorsSpec : DkronSpec
{
    [Theory]
    [InlineData("""{"log":{"forward":"true"}}""", "Log  True")]
    [InlineData("""{"log":{"type":"log"},"syslog":{"forward":"T"}}""", "Log  False,Syslog  True")]
    [InlineData("""{"files":{"forward":"true","log_dir":"/srv/logs"}}""", "File /srv/logs True")]
    [InlineData("""{"files":null}""", "File /var/log/dkron False")]
    [InlineData("""{"files":{"log_dir":"relative"},"slack":{"team":"x"}}""", "")]
    public async Task Processors_map_to_output_copies_and_round_trip(string processors, string copies)
    {
        var saved = await CreateAsync(
            MinimalJob.Replace("{\"name\"", $"{{\"processors\":{processors},\"name\"", StringComparison.Ordinal)
        );

        Assert.Equal(
            copies,
            string.Join(',', LastSavedDefinition("backup").CopyOutput.Select(c => $"{c.To} {c.Folder} {c.InHistory}"))
        );
        Assert.Equal(
            processors.Replace("null", "{}", StringComparison.Ordinal),
            saved.GetProperty("processors").GetRawText()
        );
    }

    [Fact]
    public async Task Native_output_copies_appear_as_processors_and_survive_an_edit()
    {
        StoreNativeJob("native", job =>
            job with
            {
                CopyOutput =
                [
                    new OutputCopy(OutputPlace.File, "/a"),
                    new OutputCopy(OutputPlace.File, "/b", InHistory: false),
                    new OutputCopy(OutputPlace.Syslog),
                ],
            }
        );
        var shown = (await GetAsync("/v1/jobs/native")).Json;
        await CreateAsync(shown.GetRawText().Replace("\"owner\":\"\"", "\"owner\":\"Ada\"", StringComparison.Ordinal));

        Assert.Equal(
            """{"files":{"forward":"true","log_dir":"/a"},"syslog":{"forward":"true"}}""",
            shown.GetProperty("processors").GetRawText()
        );
        Assert.Equal(3, LastSavedDefinition("native").CopyOutput.Length);
    }

    [Fact]
    public async Task Processors_reflect_native_edits_and_unsupported_ones_are_kept()
    {
        await CreateAsync(
            MinimalJob.Replace(
                "{\"name\"",
                "{\"processors\":{\"log\":{\"forward\":\"true\"},\"slack\":{\"team\":\"x\"}},\"name\"",
                StringComparison.Ordinal
            )
        );
        var view = (await Client.FindJobAsync(JobId.Parse("backup"), default))!;
        Client.SetJob(
            view with
            {
                Definition = view.Definition with { CopyOutput = [new OutputCopy(OutputPlace.Syslog)] },
            }
        );

        Assert.True(
            JsonElement.DeepEquals(
                JsonElement.Parse("""{"slack":{"team":"x"},"syslog":{"forward":"true"}}"""),
                (await GetAsync("/v1/jobs/backup")).Json.GetProperty("processors")
            )
        );
    }
}
