using Dcron.Cli.Commands;
using Dcron.Cli.Output;
using Dcron.Cli.Primitives;

namespace Dcron.Cli.Executions;

internal static class OutputDeletion
{
    public static Verb Build(GlobalOptions options)
    {
        var id = ExecutionCommands.CreateIdArgument();
        var consent = new Confirmation();
        id.Arity = ArgumentArity.ZeroOrOne;
        var job = new Option<string?>("--job")
        {
            Description = "Delete the output of all executions of this job instead of one ID.",
            HelpName = "NAME",
        };
        return new Verb(
            "delete-output",
            "Permanently deletes recorded output and its excerpts in alerts. Exits with 1 if an execution is still running.",
            "dcron execution delete-output --job nightly-backup",
            options,
            async (parsed, session, cancel) =>
            {
                var one = parsed.GetValue(id);
                var name = parsed.GetValue(job);
                if (one is null == name is null)
                    throw Failure.CreateUsageError("Specify either an execution ID or --job NAME.");
                var target = one is null
                    ? await JobName.ResolveAsync(name!, session, cancel)
                    : ExecutionCommands.ValidateId(one);
                var scope = one is null ? $"all executions of {target}" : target;
                consent.Confirm(parsed, session.Terminal, $"Delete the output of {scope}?", named: false);
                var answer = one is null
                    ? await session.Api.DeleteJobOutputAsync(target, cancel)
                    : await session.Api.DeleteExecutionOutputAsync(target, cancel);
                var count = DisplayText.Pluralize(answer.Value.Executions, "execution");
                session.PrintMessage(answer, target, $"deleted the output of {count}");
                if (answer.Value.Running.Count > 0)
                    throw Failure.CreateRefused(
                        "These executions are still running. Wait for them or kill them, then repeat the command:",
                        answer.Value.Running
                    );
            }
        )
        {
            id,
            job,
            consent.Option,
        };
    }
}
