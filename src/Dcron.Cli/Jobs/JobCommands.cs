using Dcron.Cli.Commands;
using Dcron.Cli.Executions;

namespace Dcron.Cli.Jobs;

internal static class JobCommands
{
    public static Command Build(GlobalOptions options) =>
        CommandGroup.Create(
            "job",
            "Creates, inspects, runs, pauses and deletes jobs.",
            JobList.Build(options),
            JobShow.Build(options),
            JobCreate.Build(options),
            JobApply.Build(options),
            JobEdit.Build(options),
            JobDelete.Build(options),
            JobRestore.Build(options),
            JobRun.BuildLegacyJobRunVerb(options).AsLegacyAlias(),
            ExecutionKill.BuildJobKillVerb(options),
            JobPauses.BuildPauseVerb(options),
            JobPauses.BuildResumeVerb(options),
            JobBackfill.Build(options),
            JobNextVerb.Build(options),
            JobHistory.Build(options),
            JobRevisions.Build(options),
            JobRedact.Build(options),
            JobWhyVerb.Build(options).AsLegacyAlias()
        );
}
