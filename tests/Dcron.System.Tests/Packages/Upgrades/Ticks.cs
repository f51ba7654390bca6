using System.Globalization;
using System.Text.Json.Nodes;

namespace Dcron.SystemTests.Packages.Upgrades;

/// <summary>Jobs that each append a line to one file when they run: the evidence, whatever the cluster says of itself.</summary>
internal sealed class Ticks : IDisposable
{
    public const string EachSecond = """{"schedule": "* * * * * *"}""";

    public static readonly string[] Jobs = ["anywhere", "in-turn", "follower"];

    /// <summary>The lines of <see cref="WriteCrontab"/>.</summary>
    public const string PlainLine = "plain", OnceLine = "once";

    private readonly Scratch scratch = new();

    public static long Now => TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();

    private string Path => scratch.PathOf("ticks");

    public static IEnumerable<long> Seconds(long from, long through) => Enumerable.Range(0, (int)Math.Max(0, through - from + 1)).Select(i => from + i);

    /// <summary>Puts <see cref="Jobs"/>, which all run each second.</summary>
    public async Task PutJobsAsync(Machine on)
    {
        await on.Api.ReadyAsync();
        await PutAsync(on, "anywhere", EachSecond);
        await PutAsync(on, "in-turn", """{"schedule": "* * * * * *", "target": {"place": "round-robin"}}""");
        await PutAsync(on, "follower", """{"after": {"jobs": ["anywhere"]}}""");
    }

    /// <param name="when">A job document without work.</param>
    public Task PutAsync(Machine on, string job, string when)
    {
        var document = JsonNode.Parse(when)!;
        document["misfire"] = new JsonObject { ["policy"] = "all" };
        document["work"] = new JsonObject { ["kind"] = "shell", ["command"] = $"echo \"$DCRON_JOB $DCRON_DUE_TIME $DCRON_NODE\" >> {Path}" };
        return on.SendAsync(HttpMethod.Put, $"/api/jobs/{job}", document.ToJsonString());
    }

    /// <summary>Writes a user crontab whose two lines run each second, and returns its path.</summary>
    public string WriteCrontab()
    {
        var crontab = scratch.PathOf("crontab");
        File.WriteAllText(crontab, $"""
            # dcron: name={PlainLine}
            @every 1s echo "{PlainLine} $DCRON_DUE_TIME $DCRON_NODE" >> {Path}
            # dcron: once name={OnceLine}
            @every 1s echo "{OnceLine} $DCRON_DUE_TIME $DCRON_NODE" >> {Path}

            """);
        return crontab;
    }

    /// <summary>The due times for which it ran, in Unix seconds and in order.</summary>
    /// <param name="job">Null: any.</param>
    public List<long> Of(string? job, Machine? on = null) => !File.Exists(Path) ? [] :
    [
        .. File.ReadAllText(Path).Split('\n').SkipLast(1).Select(line => line.Split(' '))
            .Where(words => (job is null || words[0] == job) && (on is null || words[2] == on.Name))
            .Select(words => DateTimeOffset.Parse(words[1], CultureInfo.InvariantCulture).ToUnixTimeSeconds()).Order(),
    ];

    /// <summary>Waits for a run that is due after now.</summary>
    public Task RunsAsync(string? job, Machine on)
    {
        var now = Now;
        return Until.TrueAsync($"{job ?? "a job"} to run on {on.Name}", () => Task.FromResult(Of(job, on).Exists(due => due > now)));
    }

    /// <summary>
    /// Stops a node, and drains it first where an old release could lose its armed attempts. Such a node does not report its stop time, and
    /// such a scheduler ignores the report: attempts that a slow journal has not revoked by then are recorded as lost.
    /// </summary>
    /// <param name="schedulers">All scheduler nodes. The first one is asked.</param>
    public async Task StopAsync(Machine machine, params Machine[] schedulers)
    {
        var (today, asked, drain) = (await Machine.TodayAsync(), schedulers[0], $"/api/nodes/{machine.Name}/drain");
        if (machine.Release != today || !schedulers.Any(other => other != machine && other.Release == today))
        {
            await asked.SendAsync(HttpMethod.Post, drain, "{}");
            // Changes nothing, but a job's partition answers only after it has recorded the drain's revocations.
            await PutJobsAsync(asked);
            await Until.SeenAsync(
                $"{machine.Name} to be empty", () => asked.Api.SendAsync(HttpMethod.Post, drain, "{}"), left => (bool)JsonNode.Parse(left)!["empty"]!);
        }

        await machine.StopAsync();
    }

    /// <summary>Lets a node that was stopped by <see cref="StopAsync"/> work again, and waits until it does.</summary>
    public async Task ResumeAsync(Machine machine, Machine asked)
    {
        await asked.SendAsync(HttpMethod.Post, $"/api/nodes/{machine.Name}/undrain");
        await RunsAsync(null, machine);
    }

    /// <summary>Waits until it has run for every second of that time, and for none twice.</summary>
    /// <param name="on">Null: on any node.</param>
    /// <param name="optional">Due times that the job may skip.</param>
    public async Task AssertWholeAsync(string job, long from, long through, Machine? on = null, IEnumerable<long>? optional = null)
    {
        var all = Seconds(from, through).Except(optional ?? []).ToList();
        Assert.NotEmpty(all);
        await Until.SeenAsync(
            $"the due times that {job} has lost on {on?.Name ?? "all nodes"}", () => Task.FromResult(string.Join(' ', all.Except(Of(job, on)))),
            lost => lost.Length == 0);
        Assert.Distinct(Of(job, on));
    }

    public void Dispose() => scratch.Dispose();
}
