using Dcron.Core.Findings;

namespace Dcron.Cli.Doctor;

/// <summary>The rows of release 0.3.0, for <c>--compat 0.3</c>. No single output serves both releases: scripts for
/// 0.3.0 expect one row per check and blocked jobs under <c>jobs</c>, and later ones a row per finding and failed jobs
/// under <c>jobs</c>.</summary>
internal static class CompatibleRows
{
    public const string JobsCheckName = JobFindings.FailedRunsCheckName;

    public static Option<string?> CreateOption()
    {
        var option = new Option<string?>("--compat")
        {
            Description = "Print one row per check, for scripts written for that release.",
        };
        option.AcceptOnlyFromAmong("0.3");
        return option;
    }

    public static List<CheckRow> ForDoctor(IEnumerable<CheckRow> rows) =>
        [.. rows.Where(row => row.CheckName != JobsCheckName).GroupBy(row => row.CheckName).Select(Merge)];

    /// <summary>Omits the checks that <see cref="CreateBlockedJobsRow"/> replaces.</summary>
    public static List<CheckRow> ForStatus(IEnumerable<CheckRow> rows) =>
        ForDoctor(rows.Where(row => row is { IsProblem: true, CheckName: not ("targets" or "parents" or "reports") }));

    public static CheckRow CreateBlockedJobsRow(int count)
    {
        const string remedy = "Run 'dcron job list --blocked' for the causes.";
        return CheckRow.Create(JobsCheckName, "jobs-blocked", "warning", $"{count} blocked or unreported", remedy);
    }

    private static CheckRow Merge(IEnumerable<CheckRow> ofOneCheck)
    {
        var rows = ofOneCheck
            .OrderBy(row => (row.Status != CheckRow.FailStatus, !row.IsProblem, row.Status == CheckRow.OkStatus))
            .ToList();
        if (rows is [var only])
            return only;
        var causes = string.Join("; ", rows.Select(row => row.Cause.TrimEnd('.')));
        return new(rows[0].ServerFinding with { Subject = Finding.ClusterSubject, Cause = causes });
    }
}
