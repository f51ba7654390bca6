using Dcron.Cli.Commands;
using Dcron.Cli.Primitives;
using static Dcron.Core.Primitives.DisplayText;

namespace Dcron.Cli.Check;

internal static class CheckVerb
{
    public static Verb Build(GlobalOptions options)
    {
        var files = new Argument<string[]>("FILE")
        {
            Description = "Crontabs, job files, directories of them, or '-' for standard input.",
            Arity = ArgumentArity.OneOrMore,
        };
        var kind = new Option<string?>("--as")
        {
            Description =
                "Kind of file; container is for dcrond --crontab. Default: jobs for YAML and JSON extensions, otherwise user or system by its lines.",
        };
        kind.AcceptOnlyFromAmong(FileCheck.FileKinds);
        var lenient = new Option<bool>("--allow-warnings") { Description = "Fail only on errors." };
        return new Verb(
            "check",
            "Checks crontabs and job files without a node. Exits with 1 if it finds an error or a warning.",
            "dcron check jobs.yaml deploy/cron.d",
            options,
            (parsed, session, _) =>
            {
                var check = new FileCheck(parsed.GetValue(kind), session.Terminal);
                foreach (var path in parsed.GetRequiredValue(files))
                    check.CheckPath(path);
                session.Print(
                    json => WriteProblems(json, check.Problems),
                    check.Problems.Select(one => one.File).Distinct(),
                    () =>
                    {
                        foreach (var found in check.Problems)
                            session.Terminal.Out.WriteLine(found);
                        if (check.Problems.Count == 0)
                            session.Terminal.Out.WriteLine(
                                $"{Pluralize(check.FileCount, "file")} checked, no problems"
                            );
                    }
                );
                var errors = check.Problems.Count(one => one.IsError);
                var warnings = check.Problems.Count(one => !one.IsError);
                var summary = $"{Pluralize(errors, "error")} and {Pluralize(warnings, "warning")}";
                if (errors > 0 || (warnings > 0 && !parsed.GetValue(lenient)))
                    throw Failure.CreateRefused(summary, []);
                return Task.CompletedTask;
            }
        )
        {
            files,
            kind,
            lenient,
        };
    }

    private static void WriteProblems(Utf8JsonWriter json, IEnumerable<FileProblem> problems)
    {
        json.WriteStartArray();
        foreach (var problem in problems)
        {
            json.WriteStartObject();
            json.WriteString("file", problem.File);
            json.WriteNumber("line", problem.Line);
            json.WriteString("severity", problem.Severity);
            json.WriteString("message", problem.Message);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
