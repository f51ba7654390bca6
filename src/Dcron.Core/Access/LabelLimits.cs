using System.Text.Json;
using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;

namespace Dcron.Core.Access;

/// <summary>Holds a command to the labels of its caller, by the job as it is when the command is decided.</summary>
public static class LabelLimits
{
    /// <summary>Null: the command is within them.</summary>
    /// <param name="present">The job of that name, also a deleted one of which something still runs; null: there is none.</param>
    /// <param name="deleted">The one of that name that can be brought back; null: there is none.</param>
    public static JobReply? Refuse(JobCommand command, JobDefinition? present, DeletedJob? deleted)
    {
        if (command.Caller is not { IsLimited: true } caller) return null;
        if (command is not JobCommand.Put put) return present is not null && caller.Covers(present) ? null : new JobReply.NotFound(command.Job);
        if (WhyNot(caller, put.Definition) is { } outside) return new JobReply.Refused(outside);
        var isFree = present is not null ? caller.Covers(present) : deleted is null || deleted.Entries().Any(one => caller.Covers(one.Definitions[0]));
        return isFree ? null : new JobReply.Refused($"the name '{put.Job}' is used by a job that '{caller.Name}' may not change; choose another name");
    }

    /// <summary>Why the caller may not put a job that is defined so; null: its labels are theirs.</summary>
    public static string? WhyNot(Caller caller, JobDefinition job) =>
        caller.Covers(job) ? null : $"'{caller.Name}' has the role {caller.Standing}, and job '{job.Name}' would not have those labels. Add them to the job.";

    public static bool Covers(this Caller caller, EarlierDefinition earlier) => !caller.IsLimited || earlier.HasLabels(caller.Labels);

    public static bool HasLabels(this EarlierDefinition earlier, params IEnumerable<JobLabel> wanted)
    {
        using var document = JsonDocument.Parse(earlier.Document.AsMemory());
        return document.RootElement.TryGetProperty("labels", out var labels)
            && wanted.All(label => labels.TryGetProperty(label.Name, out var value) && value.ValueEquals(label.Value));
    }
}
