using System.Text.Json;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Doctor;

internal static class DoctorVerb
{
    /// <summary>A failure of one of these checks explains the failures of those after it.</summary>
    private static readonly string[] RootCauses = ["endpoint", "store", "cluster", "scheduler", "journal", "nodes", "restore", "work"];

    public static Verb Build(GlobalOptions options) => new(
        "doctor",
        "Diagnoses the cluster: checks that due jobs are starting, and checks the scheduler, store, settings, nodes, clocks, versions, channels and targets. "
            + "If a check fails, it prints the cause and the next step first, and exits with 1.",
        "dcron doctor --endpoint http://10.0.0.5:8080",
        options,
        async (_, session, cancel) =>
        {
            var findings = new List<Finding>();
            await foreach (var finding in new DoctorChecks(session.Api, session.Terminal.Clock).RunAsync(cancel)) findings.Add(finding);
            session.Print(json => Write(json, findings), findings.Where(finding => finding.Status != Finding.Good).Select(finding => finding.Check), () => Print(session.Terminal, findings));
            if (findings.Count(finding => finding.Status == Finding.Fail) is > 0 and var failed)
                throw Failure.Refused(failed == 1 ? "1 check failed" : $"{failed} checks failed", []);
        });

    private static void Print(Terminal terminal, List<Finding> findings)
    {
        if (findings.Where(finding => finding.Status == Finding.Fail).MinBy(Rank) is { } root)
        {
            var facts = new Facts();
            facts.Add("Cause", root.What.Length > 0 ? root.What : $"The check '{root.Check}' failed");
            facts.Add("Next step", root.Remedy);
            facts.Print(terminal);
            terminal.Out.WriteLine();
        }

        var grid = new Grid("Check", "Status", "Finding");
        foreach (var finding in findings) grid.Add(finding.Check, finding.Status, finding.Text);
        grid.Print(terminal);
    }

    private static int Rank(Finding finding) => Array.IndexOf(RootCauses, finding.Check) is >= 0 and var rank ? rank : RootCauses.Length;

    public static void Write(Utf8JsonWriter json, List<Finding> findings)
    {
        json.WriteStartArray();
        foreach (var finding in findings)
        {
            json.WriteStartObject();
            json.WriteString("check", finding.Check);
            json.WriteString("status", finding.Status);
            json.WriteString("finding", finding.What);
            json.WriteString("remedy", finding.Remedy);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
