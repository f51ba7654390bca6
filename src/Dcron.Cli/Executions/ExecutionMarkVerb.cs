using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Executions;

/// <summary><c>dcron execution mark-succeeded</c>.</summary>
internal static class ExecutionMarkVerb
{
    public static Verb Build(GlobalOptions options)
    {
        var id = ExecutionCommands.CreateIdArgument();
        var reason = new ReasonOptions();
        var consent = new Confirmation();
        var verb = new Verb(
            "mark-succeeded",
            "Marks a failed or skipped run as succeeded without running it, and lets its dependent jobs continue. Requires --reason.",
            "dcron execution mark-succeeded transform.20261124T030000Z --reason 'loaded the file manually'",
            options,
            async (parsed, session, cancel) =>
            {
                var wanted = ExecutionCommands.ValidateId(parsed.GetRequiredValue(id));
                var why = reason.Read(parsed, session.Terminal);
                if (string.IsNullOrWhiteSpace(why.Reason))
                    throw Failure.CreateUsageError("Option '--reason' is required. Say how the run was repaired.");

                consent.Confirm(parsed, session.Terminal, $"Mark {wanted} as succeeded, and start its dependent jobs?");
                var answer = await session.Api.MarkSucceededAsync(wanted, why, cancel);
                var message = answer.Value.Changed
                    ? $"marked {wanted} as succeeded"
                    : $"{wanted} was already marked as succeeded";
                session.PrintMessage(answer, answer.Value.ExecutionId, message);
            }
        )
        {
            id,
            consent.Option,
        };
        reason.AddTo(verb);
        return verb;
    }
}
