using System.Globalization;
using System.Text.Json.Nodes;

namespace Dcron.SystemTests.Packages.Upgrades;

/// <summary>Jobs that append a line to one file on each run, as evidence that is independent of the cluster's own
/// records.</summary>
internal sealed class Ticks : IDisposable
{
    public const string EachSecond = """{"schedule": "* * * * * *"}""";

    public static readonly string[] Jobs = ["anywhere", "in-turn", "follower"];

    /// <summary>The names of the lines that <see cref="WriteCrontab"/> writes.</summary>
    public const string PerNodeLine = "plain",
        OnceLine = "once";

    private readonly Scratch scratch = new();

    public static long Now => TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();

    private string Path => scratch.PathOf("ticks");

    public static IEnumerable<long> Seconds(long from, long through) =>
        Enumerable.Range(0, (int)Math.Max(0, through - from + 1)).Select(i => from + i);

    /// <summary>Creates <see cref="Jobs"/>, which all run every second.</summary>
    public async Task PutJobsAsync(Machine on)
    {
        await on.Api.UntilReadyAsync();
        await PutJobAsync(on, "anywhere", EachSecond);
        await PutJobAsync(on, "in-turn", """{"schedule": "* * * * * *", "target": {"place": "round-robin"}}""");
        await PutJobAsync(on, "follower", """{"after": {"jobs": ["anywhere"]}}""");
    }

    /// <param name="when">A job document without work.</param>
    public Task PutJobAsync(Machine on, string job, string when)
    {
        var document = JsonNode.Parse(when)!;
        document["misfire"] = new JsonObject { ["policy"] = "all" };
        document["work"] = new JsonObject
        {
            ["kind"] = "shell",
            ["command"] = $"echo \"$DCRON_JOB $DCRON_DUE_TIME $DCRON_NODE\" >> {Path}",
        };
        return on.SendAsync(HttpMethod.Put, $"/api/jobs/{job}", document.ToJsonString());
    }

    /// <summary>Writes a user crontab whose two lines run each second, and returns its path.</summary>
    public string WriteCrontab()
    {
        var crontab = scratch.PathOf("crontab");
        File.WriteAllText(
            crontab,
            $"""
            # dcron: name={PerNodeLine}
            @every 1s echo "{PerNodeLine} $DCRON_DUE_TIME $DCRON_NODE" >> {Path}
            # dcron: once name={OnceLine}
            @every 1s echo "{OnceLine} $DCRON_DUE_TIME $DCRON_NODE" >> {Path}

            """
        );
        return crontab;
    }

    /// <summary>The due times that ran, in Unix seconds and sorted.</summary>
    /// <param name="job">Null matches every job.</param>
    public List<long> ReadDueTimes(string? job, Machine? on = null)
    {
        if (!File.Exists(Path))
            return [];

        var runs = File.ReadAllText(Path).Split('\n').SkipLast(1).Select(line => line.Split(' '));
        var matching = runs.Where(words => (job is null || words[0] == job) && (on is null || words[2] == on.Name));
        return
        [
            .. matching
                .Select(words => DateTimeOffset.Parse(words[1], CultureInfo.InvariantCulture).ToUnixTimeSeconds())
                .Order(),
        ];
    }

    /// <summary>Waits for a run that is due after now.</summary>
    public Task UntilNextRunAsync(string? job, Machine on)
    {
        var now = Now;
        return Until.TrueAsync($"{job ?? "a job"} to run on {on.Name}", () =>
            Task.FromResult(ReadDueTimes(job, on).Exists(due => due > now))
        );
    }

    /// <summary>
    /// Stops a node, and drains it first if an old release could lose its armed attempts. An old node does not report
    /// its stop time, and an old scheduler ignores that report, so attempts that a slow journal has not yet revoked
    /// would be recorded as lost.
    /// </summary>
    /// <param name="schedulers">All scheduler nodes. Requests go to the first.</param>
    public async Task StopNodeAsync(Machine machine, params Machine[] schedulers)
    {
        var today = await Machine.GetCurrentReleaseAsync();
        var asked = schedulers[0];
        var drain = $"/api/nodes/{machine.Name}/drain";
        if (machine.Release != today || !schedulers.Any(other => other != machine && other.Release == today))
        {
            await asked.SendAsync(HttpMethod.Post, drain, "{}");
            // Saving the unchanged jobs is a barrier: a partition responds only after it has recorded the drain's
            // revocations.
            await PutJobsAsync(asked);
            await Until.SeenAsync(
                $"{machine.Name} to be empty",
                () => asked.Api.SendAsync(HttpMethod.Post, drain, "{}"),
                left => (bool)JsonNode.Parse(left)!["empty"]!
            );
        }

        await machine.StopAsync();
    }

    /// <summary>Undrains a node that <see cref="StopNodeAsync"/> stopped, and waits until it runs a job.</summary>
    public async Task UndrainNodeAsync(Machine machine, Machine asked)
    {
        await asked.SendAsync(HttpMethod.Post, $"/api/nodes/{machine.Name}/undrain");
        await UntilNextRunAsync(null, machine);
    }

    /// <summary>Waits until the job has run for every second of the period, and asserts that none ran twice.</summary>
    /// <param name="on">Null matches every node.</param>
    /// <param name="optional">Due times that the job may skip.</param>
    public async Task AssertRanEverySecondAsync(
        string job,
        long from,
        long through,
        Machine? on = null,
        IEnumerable<long>? optional = null
    )
    {
        var all = Seconds(from, through).Except(optional ?? []).ToList();
        Assert.NotEmpty(all);
        await Until.SeenAsync(
            $"the due times that {job} has lost on {on?.Name ?? "all nodes"}",
            () => Task.FromResult(string.Join(' ', all.Except(ReadDueTimes(job, on)))),
            lost => lost.Length == 0
        );
        Assert.Distinct(ReadDueTimes(job, on));
    }

    public void Dispose() => scratch.Dispose();
}
