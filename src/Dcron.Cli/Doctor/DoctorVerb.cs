using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Doctor;

internal static class DoctorVerb
{
    public static Verb Build(GlobalOptions options) =>
        new(
            "doctor",
            "Runs all health checks of the cluster, its nodes, jobs and notification channels. "
                + "If a check fails, it prints the cause and the next step first, and exits with 1.",
            "dcron doctor --endpoint http://10.0.0.5:8080",
            options,
            async (_, session, cancel) =>
            {
                var (rows, root) = await ServerFindings.ReadAsync(session, cancel);
                var named = rows.Where(row => row.Status != CheckRow.Ok).Select(row => row.Check).Distinct();
                session.Print(json => CheckRow.Write(json, rows), named, () => Print(session.Terminal, rows, root));
                if (
                    rows.Where(row => row.Status == CheckRow.Fail).DistinctBy(row => row.Check).Count()
                    is > 0
                        and var failed
                )
                    throw Failure.Refused($"{DisplayText.Pluralize(failed, "check")} failed", []);
            }
        );

    private static void Print(Terminal terminal, List<CheckRow> rows, CheckRow? root)
    {
        if (root is not null)
        {
            var facts = new Facts();
            facts.Add("Cause", root.Cause.Length > 0 ? root.Cause : $"The check '{root.Check}' failed");
            facts.Add("Next step", root.Source.Remedy);
            facts.Print(terminal);
            terminal.Out.WriteLine();
        }

        var grid = new Grid("Check", "Status", "Finding");
        foreach (var row in rows)
            grid.Add(row.Check, row.Status, row.Text);
        grid.Print(terminal);
    }
}
