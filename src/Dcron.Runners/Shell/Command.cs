using Dcron.Runners.Limits;
using Dcron.Runners.Output;
using Dcron.Runners.Secrets;
using Dcron.Runners.Shell.Cron;

namespace Dcron.Runners.Shell;

/// <summary>Everything that a <see cref="Supervisor"/> needs to run a command to its end without the node.</summary>
internal sealed record Command(Launch Launch, AttemptLimits Limits, TimeSpan KillGrace)
{
    /// <summary>Null if the command has no secrets.</summary>
    public Masking? Masking { get; init; }

    public IReadOnlyList<OutputFile> OutputFiles { get; init; } = [];

    /// <summary>Null if the output is not mailed.</summary>
    public CronMail? Mail { get; init; }
}
