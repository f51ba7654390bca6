using System.Net.Http.Json;
using System.Text.Json;
using Dcron.Actors.Backups;
using Dcron.Core.Backups;
using Dcron.Core.Definitions;
using Dcron.Core.Documents;
using Dcron.Core.Executions;
using Dcron.Core.Jobs;
using Dcron.Core.Primitives;
using Dcron.Core.Schedules;
using Dcron.Storage.Sql;

namespace Dcron.SystemTests.Ui;

/// <summary>A fictional shop's jobs, for the browser tests and the manual's screenshots: six teams, a week of seeded
/// history and one incident. The incident runs live: the order database refuses connections, which fails two jobs and
/// blocks a workflow.</summary>
internal sealed class DemoData(string directory, DateTimeOffset now)
{
    private const int MaxRunsPerJob = 170;
    private const string ConnectionError =
        """psql: error: connection to server at "orders-db" failed: FATAL: remaining connection slots are reserved""";

    // The columns are name, schedule or upstream jobs, typical duration in seconds, and description. An upstream job
    // comes before its dependent jobs.
    private const string Table = """
        billing
        invoices | */15 * * * * | 40 | Write and send new invoices
        payroll | 0 6 25 * * | 900 | Pay the salaries
        dunning | 0 8 * * 1-5 | 75 | Remind customers of overdue invoices
        bank-statements | 20 5 * * * | 30 | Fetch yesterday's statements
        match-payments | after bank-statements | 140 | Match payments to invoices
        ledger-export | after match-payments | 55 | Export bookings to the ledger
        exchange-rates | 5 16 * * 1-5 | 3 | Fetch the reference rates
        refunds | 40 * * * * | 12 | Pay approved refunds
        tax-report | 0 7 10 * * | 260 | Prepare the monthly VAT return
        renew-subscriptions | 0 4 * * * | 410 | Charge subscriptions that are due
        data
        orders-extract | 0,30 * * * * | 95 | Copy new orders to the lake
        orders-transform | after orders-extract | 180 | Clean and join orders
        stock-levels | after orders-extract | 60 | Derive stock from orders
        sales-facts | after orders-transform stock-levels | 220 | Load the warehouse
        sales-dashboard | after sales-facts | 25 | Refresh the sales dashboard
        clickstream | 12 * * * * | 310 | Aggregate page views
        data-quality | 0 7 * * * | 150 | Check the warehouse for gaps
        demand-forecast | 30 3 * * * | 1500 | Forecast demand per product
        churn-scores | 0 1 * * * | 820 | Score customers for churn
        recommendations | 0 2 * * * | 2100 | Learn what people buy together
        shop
        import-orders | */10 * * * * | 14 | Import marketplace orders
        refresh-prices | */5 * * * * | 6 | Fetch supplier prices
        search-index | 25 * * * * | 600 | Rebuild the search index
        sitemap | 45 2 * * * | 35 | Publish the sitemap
        expire-carts | 50 * * * * | 4 | Release stock held by old carts
        product-feeds | 10 */4 * * * | 130 | Export feeds for price portals
        resize-images | 35 * * * * | 70 | Resize new product images
        moderate-reviews | 0 */6 * * * | 20 | Publish approved reviews
        warm-cache | 55 5 * * * | 90 | Warm the page cache
        start-promotions | 0 0 * * * | 2 | Start and end promotions
        ops
        nightly-backup | 0 3 * * * | 1900 | Back up /srv to the second site
        verify-backup | after nightly-backup | 640 | Restore a sample of the backup
        clean-up | 30 4 * * 0 | 200 | Remove old temporary files
        certificates | 0 */12 * * * | 9 | Renew TLS certificates
        rotate-logs | 0 0 * * * | 18 | Rotate and compress logs
        vacuum-databases | 15 2 * * * | 760 | Vacuum and analyze
        disk-report | 0 9 * * 1 | 7 | Mail the disk usage
        prune-images | 0 5 * * * | 48 | Delete unused container images
        scan-packages | 40 1 * * * | 330 | Scan for vulnerable packages
        sync-accounts | 18 * * * * | 5 | Sync accounts from the directory
        logistics
        shipping-labels | 8,38 * * * * | 22 | Print labels for packed orders
        track-parcels | 22 * * * * | 65 | Poll the carriers
        carrier-manifest | 30 17 * * 1-6 | 11 | Send the day's manifest
        pick-lists | 0 6,11,15 * * * | 16 | Plan the picking rounds
        reorder-stock | 0 9 * * * | 44 | Order from suppliers
        process-returns | 28 */2 * * * | 19 | Book returned parcels
        customs-export | 0 18 * * 1-5 | 27 | Declare exports
        delivery-slots | 0 22 * * * | 85 | Open next week's delivery slots
        count-inventory | 0 20 * * 6 | 480 | Reconcile the inventory
        plan-routes | 45 4 * * * | 560 | Plan the delivery routes
        marketing
        sync-crm | 3 * * * * | 33 | Sync contacts with the CRM
        newsletter | 0 10 * * 4 | 1200 | Send the weekly newsletter
        cart-reminders | 42 * * * * | 15 | Remind of abandoned carts
        birthday-vouchers | 0 7 * * * | 8 | Send birthday vouchers
        ad-spend | 15 6 * * * | 58 | Fetch advertising costs
        attribution | after ad-spend | 240 | Attribute orders to campaigns
        build-segments | 30 1 * * * | 370 | Rebuild customer segments
        review-requests | 0 17 * * * | 21 | Ask for product reviews
        purge-bounces | 0 23 * * * | 6 | Remove bounced addresses
        loyalty-points | 20 0 * * * | 110 | Credit loyalty points
        """;

    private static readonly string[] FailingJobs = ["orders-extract", "import-orders"];

    private readonly Random random = new(50);
    private readonly List<JobState> jobs = [];
    private readonly List<AttemptRecord> history = [];

    /// <param name="node">A node of an empty cluster.</param>
    /// <param name="directory">Receives the jobs' scripts.</param>
    public static async Task RestoreAsync(TestNode node, string connectionString, string directory)
    {
        var estate = new DemoData(
            directory,
            DateTimeOffset.FromUnixTimeSeconds(TimeProvider.System.GetUtcNow().ToUnixTimeSeconds())
        );
        var team = "";
        foreach (var cells in Table.Split('\n').Select(line => line.Split(" | ")))
        {
            if (cells is [var name, var schedule, var seconds, var description])
                estate.Add(team, name, schedule, int.Parse(seconds, null), description);
            else
                team = cells[0];
        }

        await using (var store = SqlExecutionStore.CreateForPostgreSql(connectionString))
        {
            await store.InitializeAsync(CancellationToken.None);
            foreach (var some in estate.history.Chunk(1000))
                await store.WriteAsync(some, [], CancellationToken.None);
        }

        var page = new BackupPage { Jobs = [.. estate.jobs] };
        var backup = BackupFile.Create(
            estate.jobs[0].Cursor,
            new BackupContents().AddPage(page),
            [BackupFile.Compress(page)]
        );
        using var restored = await node.Http.PostAsJsonAsync(
            "/api/backup:restore?catchUp=true",
            backup,
            BackupFile.JsonOptions
        );
        Assert.True(restored.IsSuccessStatusCode, await restored.Content.ReadAsStringAsync());
        using var paused = await node.Http.PostAsJsonAsync(
            "/api/jobs/clean-up/pause",
            new { reason = "The disk is being replaced", by = "Ada" }
        );
        paused.EnsureSuccessStatusCode();
    }

    private void Add(string team, string name, string schedule, int seconds, string description)
    {
        var fails = FailingJobs.Contains(name);
        var script = Path.Combine(directory, name + ".sh");
        File.WriteAllText(
            script,
            fails
                ? $"echo 'Connecting to orders-db'\necho '{ConnectionError}' >&2\nexit 2\n"
                : $"echo '{description}: done'\n"
        );
        var document = new Dictionary<string, object>
        {
            ["description"] = description,
            ["labels"] = new { team },
            ["owner"] = new
            {
                name = $"{char.ToUpperInvariant(team[0])}{team[1..]} team",
                email = $"{team}@example.org",
            },
            ["work"] = new
            {
                kind = "shell",
                command = $"sh {name}.sh",
                workingDirectory = directory,
            },
        };
        if (schedule.Split(' ') is ["after", .. var upstream])
            document["after"] = new { jobs = upstream };
        else
            document["schedule"] = schedule;
        if (name == "recommendations")
            document["target"] = new { tags = new { gpu = "a100" } };
        var json = JsonSerializer.SerializeToElement(document);
        Assert.True(
            JobDocument.TryRead(json, JobId.Parse(name), out var job, out var problems),
            string.Join(", ", problems)
        );

        // The scheduler catches up the latest due time of the jobs in the incident.
        var starts = GetPastStarts(job).TakeLast(MaxRunsPerJob).ToList();
        var cursor = fails ? starts[^1].Due.AddSeconds(-1) : now;
        var runs = starts
            .Where(one => one.Due <= cursor)
            .Select((one, i) => CreateRun(job, one.Due, one.At, seconds, runsLeft: starts.Count - i))
            .ToList();
        history.AddRange(runs);
        var created = (starts.Count < MaxRunsPerJob ? now.AddDays(-7) : starts[0].Due).AddSeconds(-1);
        var latest = runs.Select(run => new LastOutcome(
                run.Id.Execution,
                run.Result.Outcome,
                run.Result.Reason,
                run.Result.FinishedAt
            ))
            .Reverse()
            .ToList();
        jobs.Add(
            new JobState
            {
                Definition = job,
                Revision = 1,
                CreatedAt = created,
                UpdatedAt = created,
                Cursor = cursor,
                Last = [.. latest.Take(JobState.MaxLastOutcomes)],
                Recent = RecentOutcomes.FromOutcomes(latest.Select(last => last.Outcome)),
            }
        );
    }

    private IEnumerable<(DateTimeOffset Due, DateTimeOffset At)> GetPastStarts(JobDefinition job)
    {
        if (job.Schedule is AfterSchedule after)
            return history
                .Where(run => run.Id.Execution.Job == after.Jobs[0])
                .Select(run => (run.Id.Execution.Due, run.Result.FinishedAt))
                .ToList();
        var starts = new List<(DateTimeOffset, DateTimeOffset)>();
        for (var due = job.NextDue(now.AddDays(-7)); due <= now; due = job.NextDue(due.Value))
            starts.Add((due.Value, due.Value));
        return starts;
    }

    private AttemptRecord CreateRun(JobDefinition job, DateTimeOffset due, DateTimeOffset at, int seconds, int runsLeft)
    {
        var start = at.AddMilliseconds(random.Next(2, 30));
        var end = start.AddSeconds(seconds * (0.8 + (0.4 * random.NextDouble() * random.NextDouble())));
        // One job flaps, and one has just recovered.
        var error = (job.Name.Value, runsLeft) switch
        {
            ("sync-crm", _) when runsLeft % 4 == 3 => "ERROR: the CRM answered 429 Too Many Requests",
            ("track-parcels", 2 or 60) => "ERROR: the carrier's API timed out after 30 s",
            _ => null,
        };
        var result = new AttemptResult(
            error is null ? Outcome.Succeeded : Outcome.Failed,
            error is null ? 0 : 1,
            error is null ? "" : "exit code 1",
            start,
            end < now ? end : now
        );
        var id = new AttemptId(ExecutionId.Scheduled(job.Name, due), $"n{random.Next(1, 4)}", 1);
        var trigger = job.Schedule is AfterSchedule ? Trigger.After : Trigger.Schedule;
        return new AttemptRecord(id, trigger, 1, result, $"{error ?? job.Description + ": done"}\n", 0, job.History)
        {
            ExpectedStartAt = at,
            PlannedAt = due,
        };
    }
}
