using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;
using Dcron.Core.Findings;

namespace Dcron.Cli.Doctor;

internal static class DoctorVerb
{
    public static Verb Build(GlobalOptions options)
    {
        var compat = CompatibleRows.CreateOption();
        return new Verb(
            "doctor",
            "Runs all health checks of the cluster, its nodes, jobs and notification channels. "
                + "If a check fails, it prints the cause and the next step first, and exits with 1.",
            "dcron doctor --endpoint http://10.0.0.5:8080",
            options,
            async (parsed, session, cancel) =>
            {
                var (rows, root) = await ServerFindings.FetchWithEndpointCheckAsync(session, cancel);
                if (parsed.GetValue(compat) is not null)
                    rows = CompatibleRows.ForDoctor(rows);
                var hasFailingJobs =
                    parsed.GetValue(compat) is null
                    && rows.Exists(row => Finding.GetJobName(row.ServerFinding.Subject) is not null);
                var causes = hasFailingJobs ? await FailureCauses.ReadForTerminalAsync(session, cancel) : [];
                var named = rows.Where(row => row.Status != CheckRow.OkStatus).Select(row => row.CheckName).Distinct();
                session.Print(
                    json => CheckRow.WriteJsonArray(json, rows),
                    named,
                    () => PrintFindings(session.Terminal, rows, root, causes)
                );
                var failed = rows.Where(row => row.Status == CheckRow.FailStatus)
                    .DistinctBy(row => row.CheckName)
                    .Count();
                if (failed > 0)
                    throw Failure.CreateRefused($"{DisplayText.Pluralize(failed, "check")} failed", []);
            }
        )
        {
            compat,
        };
    }

    private static void PrintFindings(
        Terminal terminal,
        List<CheckRow> rows,
        CheckRow? root,
        IReadOnlyList<CauseResponse> causes
    )
    {
        if (root is not null)
        {
            var facts = new KeyValueList();
            facts.Add("Cause", root.Cause.Length > 0 ? root.Cause : $"The check '{root.CheckName}' failed");
            facts.Add("Next step", root.ServerFinding.Remedy);
            facts.Print(terminal);
            terminal.Out.WriteLine();
        }

        var grid = new Grid("Check", "Status", "Finding");
        foreach (var row in FailureCauses.OmitGrouped(rows, causes))
            grid.AddRow(row.CheckName, row.Status, row.CauseAndRemedy);
        grid.Print(terminal);
        if (causes.Count == 0)
            return;
        terminal.Out.WriteLine();
        ProblemSummary
            .Format([], causes, ProblemSummary.GetWidth(terminal), int.MaxValue)
            .ForEach(terminal.Out.WriteLine);
    }
}
