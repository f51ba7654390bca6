using Dcron.Cli.Commands;
using Dcron.Cli.Primitives;
using Dcron.Core.Findings;

namespace Dcron.Cli.Doctor;

/// <summary>The failing jobs, as the server groups them by cause.</summary>
internal static class FailureCauses
{
    public static Option<bool> CreateOption() =>
        new("--same-cause") { Description = "Include the other jobs that fail for the same cause." };

    /// <summary>Empty for scripts, and if the server cannot group the jobs. The view is then ungrouped.</summary>
    public static async Task<IReadOnlyList<CauseResponse>> ReadForTerminalAsync(
        Session session,
        CancellationToken cancel
    )
    {
        try
        {
            return session is { IsHumanReadable: true, Terminal.OutIsTerminal: true }
                ? (await session.Api.ListCausesAsync(cancel)).Value.Items
                : [];
        }
        catch (Failure)
        {
            return [];
        }
    }

    public static async Task<List<string>> FindOtherJobsAsync(
        Session session,
        List<string> jobs,
        CancellationToken cancel
    )
    {
        var causes = (await session.Api.ListCausesAsync(cancel)).Value.Items;
        if (causes.Count > 0 && !causes.Any(cause => cause.Jobs.Any(jobs.Contains)))
            session.Terminal.PrintNote(
                $"{NameList.Summarize(jobs)} has no failure of its own now. For --same-cause, name a job that does: "
                    + $"{NameList.Summarize([.. causes.Select(cause => cause.Jobs[0])])}."
            );
        return [.. causes.Where(cause => cause.Jobs.Any(jobs.Contains)).SelectMany(cause => cause.Jobs).Except(jobs)];
    }

    /// <summary>The rows that the causes do not replace.</summary>
    public static List<CheckRow> OmitGrouped(List<CheckRow> rows, IReadOnlyList<CauseResponse> causes)
    {
        var grouped = causes.SelectMany(cause => cause.Jobs.Concat(cause.Blocked)).ToHashSet<string?>();
        return causes.Count == 0
            ? rows
            : rows.FindAll(row =>
                !grouped.Contains(Finding.GetJobName(row.ServerFinding.Subject))
                && row.ServerFinding.Code != FindingCode.MoreJobs.Name
                && row.ServerFinding.Code != FindingCode.AlertsFiring.Name
            );
    }
}
