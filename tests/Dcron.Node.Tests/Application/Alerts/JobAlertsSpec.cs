using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Dcron.Node.Tests.Application.Lists;
using Dcron.Node.Tests.EndToEnd;

namespace Dcron.Node.Tests.Application.Alerts;

/// <summary>Real jobs on a real node, and the alerts that its webhook receives.</summary>
[SystemTest]
public sealed class JobAlertsSpec : IAsyncDisposable
{
    private readonly WebhookReceiver hook = new();
    private readonly string marker = Path.GetTempFileName();
    private readonly InnerNode node;

    public JobAlertsSpec() => node = new InnerNode { Settings = [$"dcron.alerts.webhook.url={hook.Address}", "dcron.alerts.group-wait=0"] };

    private string Hang => $"while [ -e {marker} ]; do sleep 0.2; done";

    [Fact]
    public async Task A_hung_job_a_stack_trace_and_an_inherited_deadline_each_arrive_with_their_cause()
    {
        const string Zone = "Asia/Tokyo";
        const string Trace = "echo 'java.io.IOException: broken pipe'; seq -f '  at A.b(A.java:%g)' 50; exit 1";
        await node.StartAsync();
        await PutAsync("hung", new { schedule = "@every 1s", overlap = "skip", work = Shell(Hang) });
        await PutAsync("trace", new { schedule = "@manually", work = Shell(Trace) });
        (await node.Http.PostAsync("/api/jobs/trace/run", null)).EnsureSuccessStatusCode();

        Assert.Equal("exit code 1: java.io.IOException: broken pipe", await CauseAsync("trace", "failed"));
        Assert.StartsWith("3 or more runs in a row were skipped", await CauseAsync("hung", "skipped"));
        Assert.Contains("2 of 2 failing", await node.Http.GetStringAsync("/api/badge"));

        // A deadline is a whole minute.
        var deadline = TimeZoneInfo.ConvertTimeBySystemTimeZoneId(TimeProvider.System.GetUtcNow().AddSeconds(80), Zone);
        await PutAsync("head", new { schedule = "* * * * * *", timezone = Zone, overlap = "skip", work = Shell(Hang) });
        await PutAsync("tail", new { after = new { jobs = "head".Split() }, expect = new { doneBy = $"{deadline:HH:mm}" }, work = Shell("true") });
        Assert.Contains($"{deadline:HH:mm} {Zone}", await CauseAsync("tail", "overdue"));
    }

    public async ValueTask DisposeAsync()
    {
        File.Delete(marker);
        await node.DisposeAsync();
        hook.Dispose();
    }

    private static object Shell(string command) => new { kind = "shell", command };

    private async Task PutAsync(string name, object job) => (await node.Http.PutAsJsonAsync($"/api/jobs/{name}", job)).EnsureSuccessStatusCode();

    private async Task<string> CauseAsync(string job, string kind)
    {
        await Until.TrueAsync($"{job} is {kind}", TimeSpan.FromSeconds(150), () => Task.FromResult(Find() is not null), () => string.Join('\n', hook.Taken));
        return $"{Find()!["cause"]}";

        JsonNode? Find() => hook.Taken.SelectMany(body => JsonNode.Parse(body)!["alerts"]!.AsArray())
            .FirstOrDefault(alert => $"{alert!["job"]}" == job && $"{alert["kind"]}" == kind);
    }
}
