namespace Dcron.Storage.Sql;

/// <summary>Counts executions by due time. The database only lists each second's attempts from its index, because
/// grouping by execution in SQL is eight times slower. The few executions with mixed outcomes are read in
/// full.</summary>
internal sealed class ExecutionCounter
{
    // Returns two parallel lists per second: execution names, and values for Attempt.Parse.
    private const string AttemptsPerSecondSql = """
        SELECT due, string_agg(CASE WHEN suffix = '' THEN job ELSE job || ' ' || suffix END, ','), string_agg(CASE
          WHEN started IS NULL OR to_start IS NULL OR trigger = 5
            THEN outcome || ':' || COALESCE(CAST(started AS text), '') || ':' || COALESCE(CAST(to_start AS text), '') || ':' || trigger
          WHEN to_start = due * 1000 THEN CAST((started - to_start) * 8 + outcome AS text)
          ELSE ((started - to_start) * 8 + outcome) || '+' || (to_start - due * 1000) END, ',')
        FROM dcron_attempts WHERE due >= @from AND due < @end
        """;

    private readonly ChartBuilder chart;
    private readonly long fromUnixSeconds,
        stepSeconds;
    private readonly Dictionary<long, HashSet<string>> excludedExecutionsByDueTime;
    private readonly HashSet<ExecutionId> executionsWithMixedOutcomes = [];
    private readonly List<Attempt> attempts = [];
    private readonly Lock gate = new();

    private ExecutionCounter(ChartBuilder chart, ReadChart asked)
    {
        this.chart = chart;
        fromUnixSeconds = asked.From.ToUnixTimeSeconds();
        stepSeconds = (long)asked.Step.TotalSeconds;
        excludedExecutionsByDueTime = asked
            .Except.GroupBy(id => id.Due.ToUnixTimeSeconds(), id => $"{id.Job} {id.Suffix}".TrimEnd())
            .ToDictionary(second => second.Key, second => second.ToHashSet());
    }

    public static async Task ReadAsync(
        HistoryDatabase database,
        ChartBuilder chart,
        ReadChart asked,
        CancellationToken cancel
    )
    {
        var counts = new ExecutionCounter(chart, asked);
        var from = counts.fromUnixSeconds;
        var end = chart.End.ToUnixTimeSeconds();
        if (asked.Job is { } job)
            await ScanAsync(
                $"{AttemptsPerSecondSql} AND {database.JobConditionSql("@job")}",
                ("from", from),
                ("end", end),
                ("job", job.Value)
            );
        else
            await Task.WhenAll(
                (await HistorySummary.SplitDueRangeAsync(database, from, end, cancel)).Select(ScanPartAsync)
            );

        var mixed = counts.executionsWithMixedOutcomes;
        var dueTimes = mixed.Select(id => ExecutionId.Scheduled(id.Job, id.Due)).ToHashSet();
        foreach (var execution in await HistorySummary.ReadExecutionsAtDueTimesAsync(database, dueTimes, cancel))
            if (mixed.Contains(execution.Id))
                chart.Add(execution);

        Task ScanPartAsync((long From, long End) part) =>
            ScanAsync(AttemptsPerSecondSql, ("from", part.From), ("end", part.End));

        Task ScanAsync(string sql, params (string, object)[] parameters) =>
            database.ScanAsync(
                $"{sql} GROUP BY due",
                row => counts.CountExecutionsDueAt(row.GetInt64(0), row.GetString(1), row.GetString(2)),
                cancel,
                parameters
            );
    }

    private void CountExecutionsDueAt(long due, string names, string values)
    {
        lock (gate)
        {
            ParseAttempts(due, names, values);
            var number = (int)((due - fromUnixSeconds) / stepSeconds);
            var leftOut = excludedExecutionsByDueTime.GetValueOrDefault(due)?.GetAlternateLookup<ReadOnlySpan<char>>();
            for (var next = 0; next < attempts.Count; )
            {
                var all = attempts[next++];
                var name = names.AsSpan(all.ExecutionNameRange);
                while (next < attempts.Count && name.SequenceEqual(names.AsSpan(attempts[next].ExecutionNameRange)))
                    all = all.Merge(attempts[next++]);
                if (leftOut?.Contains(name) == true)
                    continue;
                var startDelay = all.IsBackfill ? null : all.StartedAtMs - (all.PlannedStartMs ?? due * 1000);
                if (all.Outcome is { } outcome)
                    chart.Add(number, outcome, startDelay, 1);
                else
                    executionsWithMixedOutcomes.Add(IdOf(name.ToString().Split(' '), due));
            }
        }

        static ExecutionId IdOf(string[] name, long due) =>
            new(JobId.Parse(name[0]), DateTimeOffset.FromUnixTimeSeconds(due), name.ElementAtOrDefault(1) ?? "");
    }

    // An execution's attempts must be adjacent. An index scan returns them that way, but SQL does not guarantee it.
    private void ParseAttempts(long due, string names, ReadOnlySpan<char> values)
    {
        attempts.Clear();
        var isSorted = true;
        var previous = ReadOnlySpan<char>.Empty;
        var value = values.Split(',');
        foreach (var name in names.AsSpan().Split(','))
        {
            value.MoveNext();
            attempts.Add(Attempt.Parse(name, values[value.Current], due));
            isSorted &= previous.SequenceCompareTo(names.AsSpan(name)) <= 0;
            previous = names.AsSpan(name);
        }

        if (!isSorted)
            attempts.Sort(
                (a, b) => names.AsSpan(a.ExecutionNameRange).SequenceCompareTo(names.AsSpan(b.ExecutionNameRange))
            );
    }

    /// <summary>One attempt, or several merged attempts of an execution. Times are Unix milliseconds.</summary>
    /// <param name="Outcome">Null if the outcomes differ.</param>
    /// <param name="PlannedStartMs">The planned start. Set only for attempts that started.</param>
    private readonly record struct Attempt(
        Range ExecutionNameRange,
        Outcome? Outcome,
        long? StartedAtMs,
        long? PlannedStartMs,
        bool IsBackfill
    )
    {
        /// <param name="text">Usually <c>8 * lateness + outcome</c>, followed by <c>+delay</c> if a delay was planned.
        /// Otherwise <c>outcome:started:to_start:trigger</c>.</param>
        public static Attempt Parse(Range name, ReadOnlySpan<char> text, long due)
        {
            var mark = text.IndexOfAny('+', ':');
            if (mark < 0 || text[mark] == '+')
            {
                var packed = ParseNumber(mark < 0 ? text : text[..mark]);
                var toStart = (due * 1000) + (mark < 0 ? 0 : ParseNumber(text[(mark + 1)..]));
                return new Attempt(name, (Outcome)(packed & 7), toStart + (packed >> 3), toStart, IsBackfill: false);
            }

            Span<Range> fields = stackalloc Range[4];
            text.Split(fields, ':');
            long? started = text[fields[1]].IsEmpty ? null : ParseNumber(text[fields[1]]);
            long? planned = started is null || text[fields[2]].IsEmpty ? null : ParseNumber(text[fields[2]]);
            var isBackfill = ParseNumber(text[fields[3]]) == (long)Trigger.Backfill;
            return new Attempt(name, (Outcome)ParseNumber(text[fields[0]]), started, planned, isBackfill);
        }

        public Attempt Merge(Attempt other) =>
            new(
                ExecutionNameRange,
                Outcome == other.Outcome ? Outcome : null,
                Min(StartedAtMs, other.StartedAtMs),
                Min(PlannedStartMs, other.PlannedStartMs),
                IsBackfill || other.IsBackfill
            );

        private static long? Min(long? a, long? b) => a is null || b < a ? b : a;

        private static long ParseNumber(ReadOnlySpan<char> text) =>
            long.Parse(text, NumberStyles.AllowLeadingSign, NumberFormatInfo.InvariantInfo);
    }
}
