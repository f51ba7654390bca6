using System.Text.Json.Nodes;
using Dcron.Core.Nodes;

namespace Dcron.Node.Tests.Api.Dkron;

/// <summary>Fields that Dkron lacks survive an edit by its clients.</summary>
public sealed class DkronNativeFieldsSpec : DkronSpec
{
    [Fact]
    public async Task Keeps_jitter_per_node()
    {
        var before = KeepNative("fleet", job => job with
        {
            Target = Target.AnyOneNode with { Nodes = null },
            Jitter = TimeSpan.FromMinutes(5),
            JitterPerNode = true,
        });

        await CreateAsync(await EditedAsync("fleet", "owner", "ops"));

        Assert.Equal(("ops", before.Definition.Jitter, true), (Stored("fleet").Owner.Name, Stored("fleet").Jitter, Stored("fleet").JitterPerNode));
    }

    private async Task<string> EditedAsync(string name, string field, string value)
    {
        var job = JsonNode.Parse((await GetAsync($"/v1/jobs/{name}")).Text)!;
        job[field] = value;
        return job.ToJsonString();
    }
}
