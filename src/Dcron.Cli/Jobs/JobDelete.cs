using System.CommandLine;
using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Jobs;

internal static class JobDelete
{
    public static Verb Build(GlobalOptions options)
    {
        var names = JobName.Several(options, ArgumentArity.OneOrMore);
        var consent = new Confirmation();
        return new Verb(
            "delete",
            "Deletes jobs. What runs ends by itself; the history stays readable, and 'dcron job restore' brings them back from the trash.",
            "dcron job delete nightly-backup",
            options,
            async (parsed, session, cancel) =>
            {
                // A name that can be none must not be found after others were deleted.
                var all = parsed.GetRequiredValue(names).Distinct(StringComparer.Ordinal).ToList();
                foreach (var name in all) JobName.Path(name);
                consent.Get(parsed, session.Terminal, $"Delete {(all.Count == 1 ? "job " : $"{all.Count} jobs: ")}{string.Join(", ", all)}?");
                foreach (var name in all)
                {
                    var answer = await session.Api.SendAsync(HttpMethod.Delete, JobName.Path(name), null, cancel);
                    session.Print(answer, [name], () => session.Terminal.Out.WriteLine($"deleted {name}"));
                    foreach (var warning in answer.Items("warnings")) session.Terminal.Note(warning.ToString());
                    Unreached.Note(session.Terminal, answer);
                }
            })
        { names, consent.Option };
    }
}
