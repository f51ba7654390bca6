using Dcron.Core.Definitions;
using Dcron.Core.Work;

namespace Dcron.Core.Crontabs;

/// <summary>
/// What cron gives the command of a line beside its plain variables: those that steer cron itself, and its account's home as the folder.
/// Jobs that no crontab made are often without; a comment before their line says so.
/// </summary>
public static class CrontabSurroundings
{
    /// <summary>The comment <c># dcron: bare</c>: the command of the next line gets none of it.</summary>
    public const string Bare = "bare";

    public const string Mail = "MAILTO";
    public const string Zone = "CRON_TZ";
    public const string Shell = "SHELL";

    public static bool Steers(string variable) => variable is Mail or Zone or Shell;

    /// <summary>False for anything that sendmail would read as an option, a file or a command.</summary>
    public static bool IsMailAddress(string text) =>
        text is [var first, ..] && (char.IsAsciiLetterOrDigit(first) || first == '_')
        && text.All(c => char.IsAsciiLetterOrDigit(c) || "_@!%.+=:/-".Contains(c));

    /// <summary>The folder of a command, as a job's document has it.</summary>
    /// <param name="home">The variable HOME, where the crontab sets it.</param>
    public static string? FolderOf(string? home, string? user) => home ?? (user is null ? ShellWork.HomeFolder : null);

    /// <summary>The lines of a crontab that steer cron as the job wants it.</summary>
    public static Dictionary<string, string> SteeringOf(JobDefinition job)
    {
        var steering = new Dictionary<string, string>();
        if (job.Owner.Email.Length > 0) steering[Mail] = job.Owner.Email;
        if (job.Schedule.TimeZone is { } zone) steering[Zone] = zone;
        if (job.Work is ShellWork { Shell: { } shell }) steering[Shell] = shell;
        return steering;
    }

    public static bool HasAll(JobDefinition job, ShellWork work) =>
        SteeringOf(job).All(each => work.Environment.GetValueOrDefault(each.Key) == each.Value) && work.WorkingDirectory == FolderOf(Home(work), work.User);

    public static bool HasNone(ShellWork work) => !work.Environment.Keys.Any(Steers) && work.WorkingDirectory == Home(work);

    private static string? Home(ShellWork work) => work.Environment.GetValueOrDefault("HOME");
}
