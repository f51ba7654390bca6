using System.Text.Json.Nodes;
using Dcron.Core.Definitions;
using Dcron.Core.Nodes;
using Dcron.Core.Work;

namespace Dcron.Api.Tests.Dkron;

/// <summary>Fields that Dkron lacks survive an edit by its clients.</summary>
public sealed class DkronNativeFieldsSpec : DkronSpec
{
    [Fact]
    public async Task An_edit_keeps_the_per_node_jitter_option()
    {
        var before = StoreNativeJob("fleet", job =>
            job with
            {
                Target = Target.AnyOneNode with { Nodes = null },
                Jitter = TimeSpan.FromMinutes(5),
                JitterPerNode = true,
            }
        );

        await CreateAsync(await GetEditedJsonAsync("fleet", "owner", "ops"));

        Assert.Equal(
            ("ops", before.Definition.Jitter, true),
            (
                LastSavedDefinition("fleet").Owner.Name,
                LastSavedDefinition("fleet").Jitter,
                LastSavedDefinition("fleet").JitterPerNode
            )
        );
    }

    [Fact]
    public async Task Keeps_a_cooldown_and_rejects_an_edit_that_conflicts_with_it()
    {
        StoreNativeJob("sync", job => job with { Overlap = OverlapPolicy.Skip, Cooldown = TimeSpan.FromMinutes(10) });

        await CreateAsync(await GetEditedJsonAsync("sync", "owner", "ops"));
        var refused = await PostAsync("/v1/jobs", await GetEditedJsonAsync("sync", "concurrency", "allow"));

        Assert.Equal(400, refused.Status);
        Assert.Contains("cooldown requires the overlap policy", refused.Text, StringComparison.Ordinal);
        Assert.Equal(
            ("ops", OverlapPolicy.Skip, 600d),
            (
                LastSavedDefinition("sync").Owner.Name,
                LastSavedDefinition("sync").Overlap,
                LastSavedDefinition("sync").Cooldown.TotalSeconds
            )
        );
    }

    [Fact]
    public async Task Keeps_the_native_options_of_a_command_that_is_edited()
    {
        var work = new ShellWork
        {
            Command = "old",
            SuccessExitCodes = [24],
            NoRetryExitCodes = [2],
            MarkStderr = true,
            Pam = true,
            OutputEncoding = "gbk",
        };
        StoreNativeJob("mirror", job => job with { Work = work });
        var sent = JsonNode.Parse((await GetAsync("/v1/jobs/mirror")).Text)!;
        sent["executor_config"]!["command"] = "new";

        await CreateAsync(sent.ToJsonString());

        Assert.Equal(
            work with
            {
                Command = "new",
            },
            (ShellWork)LastSavedDefinition("mirror").Work with
            {
                Environment = work.Environment,
            }
        );
    }

    [Fact]
    public async Task Keeps_the_new_connection_option_of_an_HTTP_job()
    {
        StoreNativeJob("call", job => job with { Work = new HttpWork
                {
                    Url = "https://example.org",
                    NewConnection = true,
                } });

        await CreateAsync(await GetEditedJsonAsync("call", "owner", "ops"));

        Assert.True(((HttpWork)LastSavedDefinition("call").Work).NewConnection);
    }

    private async Task<string> GetEditedJsonAsync(string name, string field, string value)
    {
        var job = JsonNode.Parse((await GetAsync($"/v1/jobs/{name}")).Text)!;
        job[field] = value;
        return job.ToJsonString();
    }
}
