using Dcron.Core.Definitions;
using Dcron.Core.Identity;
using Dcron.Core.Jobs;

namespace Dcron.Core.Access;

/// <summary>Enforces a caller's label scope against the job's state when a command is processed.</summary>
public static class LabelScopeRules
{
    /// <summary>Returns the rejection, or null if the command is within the caller's scope.</summary>
    /// <param name="present">The job with that name, including a deleted one that still has running executions. Null if
    /// there is none.</param>
    /// <param name="deleted">The restorable job with that name in the trash. Null if there is none.</param>
    public static JobReply? CheckScope(JobCommand command, JobDefinition? present, DeletedJob? deleted)
    {
        if (command.Caller is not { IsLimitedToLabels: true } caller)
            return null;
        if (command is not JobCommand.Put put)
            return present is not null && caller.CanAccess(present) ? null : new JobReply.NotFound(command.Job);
        if (GetScopeViolation(caller, put.Definition) is { } outside)
            return new JobReply.Refused(outside);
        var isFree = present is not null
            ? caller.CanAccess(present)
            : deleted is null
                || deleted.FlattenWithPredecessors().Any(one => caller.CanAccessRevision(one.Definitions[0]));
        if (isFree)
            return null;
        var reason = $"the name '{put.Job}' is used by a job that '{caller.Name}' may not change; choose another name";
        return new JobReply.Refused(reason);
    }

    /// <summary>Why the caller may not save this definition. Null if its labels are within the caller's
    /// scope.</summary>
    public static string? GetScopeViolation(Caller caller, JobDefinition job) =>
        caller.CanAccess(job)
            ? null
            : $"'{caller.Name}' has the role {caller.RoleDescription}, and job '{job.Name}' would not have those labels. Add them to the job.";

    public static bool CanAccessRevision(this Caller caller, EarlierDefinition earlier) =>
        !caller.IsLimitedToLabels || earlier.HasLabels(caller.Labels);

    public static bool HasLabels(this EarlierDefinition earlier, params IEnumerable<JobLabel> wanted)
    {
        using var document = JsonDocument.Parse(earlier.Document.AsMemory());
        return document.RootElement.TryGetProperty("labels", out var labels)
            && wanted.All(label => labels.TryGetProperty(label.Name, out var value) && value.ValueEquals(label.Value));
    }
}
