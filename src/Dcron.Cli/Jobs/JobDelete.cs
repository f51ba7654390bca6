using Dcron.Cli.Commands;
using Dcron.Cli.Output;

namespace Dcron.Cli.Jobs;

internal static class JobDelete
{
    public static Verb Build(GlobalOptions options)
    {
        var names = JobName.CreateListArgument(options, ArgumentArity.OneOrMore);
        var consent = new Confirmation();
        return new Verb(
            "delete",
            "Moves jobs to the trash. Running executions finish and history is kept. Undo with 'dcron job restore'.",
            "dcron job delete nightly-backup",
            options,
            async (parsed, session, cancel) =>
            {
                // Validate all names first, so that an invalid one cannot cause a partial deletion.
                var all = await JobName.ResolveAllAsync(parsed.GetRequiredValue(names), session, cancel);
                var subject = all.Count == 1 ? "job" : $"{all.Count} jobs:";
                consent.Confirm(parsed, session.Terminal, $"Delete {subject} {string.Join(", ", all)}?");
                foreach (var name in all)
                {
                    var answer = await session.Api.DeleteJobAsync(name, cancel);
                    session.PrintMessage(answer, name, $"deleted {name}");
                    foreach (var warning in answer.Value.Warnings)
                        session.Terminal.PrintNote(warning);
                    UnreachedNodeWarning.PrintIfAny(session.Terminal, answer.Value.Unreached);
                }
            }
        )
        {
            names,
            consent.Option,
        };
    }
}
