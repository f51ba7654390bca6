using System.Globalization;
using System.Text.Json;

namespace Dcron.SystemTests.EndToEnd;

/// <summary>A file in which a job records its own runs, as evidence that is independent of Dcron.</summary>
public sealed class RunFile(string path)
{
    public const string Job = "tick";

    public sealed record Line(DateTimeOffset Due, string Execution, int Attempt, string Node);

    public string Path => path;

    /// <summary>A job that appends one line per run, in one write.</summary>
    public object CreateJobDocument(string schedule, string misfire = "latest") =>
        new
        {
            schedule,
            misfire = new { policy = misfire },
            work = new
            {
                kind = "shell",
                command = $"echo \"$DCRON_DUE_TIME $DCRON_EXECUTION_ID $DCRON_ATTEMPT $DCRON_NODE\" >> {path}",
            },
        };

    public IReadOnlyList<Line> Read()
    {
        if (!File.Exists(path))
            return [];
        return [.. File.ReadAllLines(path).Select(ParseLine)];

        static Line ParseLine(string text)
        {
            var fields = text.Split(' ');
            var due = DateTimeOffset.Parse(fields[0], CultureInfo.InvariantCulture);
            return new Line(due, fields[1], int.Parse(fields[2], CultureInfo.InvariantCulture), fields[3]);
        }
    }

    /// <summary>Compares the file with the API's accounting: every due time from the first to the last run must have
    /// run once or be explained. Returns the accounting entries of those that did not run.</summary>
    public async Task<IReadOnlyList<JsonElement>> FindMissingRunsAsync(TestNode asked, Func<string> evidence)
    {
        var lines = Read();
        var first = lines.Min(l => l.Due);
        var last = lines.Max(l => l.Due);
        var ran = lines.Select(l => l.Due).ToHashSet();
        // Poll the accounting, because an attempt with an unknown result is resolved only after its node returns, and
        // is recorded later still.
        Dictionary<DateTimeOffset, JsonElement> accounting = [];
        await Until.TrueAsync(
            "every due time is settled",
            async () =>
            {
                accounting = await GetAccountingAsync(asked, first.AddSeconds(-1), last);
                return accounting.All(e =>
                    ran.Contains(e.Key) || e.Value.GetProperty("outcome").GetString() is not ("Open" or "Unknown")
                );
            },
            evidence
        );

        // Read the file again, because a pending due time may have run during the wait.
        lines = Read();
        ran.UnionWith(lines.Select(l => l.Due));
        var doubled = lines.GroupBy(l => l.Due).Where(g => g.Count() > 1).SelectMany(g => g).ToList();
        Assert.True(doubled.Count == 0, $"Run twice: {string.Join("; ", doubled)}\n{evidence()}");

        var unrun = new List<JsonElement>();
        for (var due = first; due <= last; due = due.AddSeconds(1))
        {
            Assert.True(
                accounting.TryGetValue(due, out var entry),
                $"The accounting does not know {due:O}.\n{evidence()}"
            );
            if (!ran.Contains(due))
                unrun.Add(entry);
        }

        return unrun;
    }

    private static async Task<Dictionary<DateTimeOffset, JsonElement>> GetAccountingAsync(
        TestNode asked,
        DateTimeOffset from,
        DateTimeOffset to
    )
    {
        var answer = await asked.GetAsync(
            $"/api/jobs/{Job}/accounting?from={from:yyyy-MM-dd'T'HH:mm:ss'Z'}&to={to:yyyy-MM-dd'T'HH:mm:ss'Z'}"
        );
        return answer
            .GetProperty("items")
            .EnumerateArray()
            .ToDictionary(e => e.GetProperty("due").GetDateTimeOffset(), e => e.Clone());
    }
}
