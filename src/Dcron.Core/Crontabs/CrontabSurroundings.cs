using Dcron.Core.Definitions;
using Dcron.Core.Work;

namespace Dcron.Core.Crontabs;

/// <summary>The environment that cron gives a command besides ordinary variables: the control variables MAILTO, CRON_TZ and SHELL, and the user's home as working directory. Jobs that were not imported often lack it, so an export marks them with <see cref="Bare"/>.</summary>
public static class CrontabSurroundings
{
    /// <summary>The directive <c># dcron: bare</c>, which runs the next line without this environment.</summary>
    public const string Bare = "bare";

    public const string Mail = "MAILTO";
    public const string Zone = "CRON_TZ";
    public const string Shell = "SHELL";

    public static bool Steers(string variable) => variable is Mail or Zone or Shell;

    /// <summary>False for anything that sendmail would read as an option, a file or a command.</summary>
    public static bool IsMailAddress(string text)
    {
        if (text is not [var first, ..]) return false;
        if (!char.IsAsciiLetterOrDigit(first) && first != '_') return false;

        return text.All(c => char.IsAsciiLetterOrDigit(c) || "_@!%.+=:/-".Contains(c));
    }

    /// <summary>The command's working directory, as written in a job document.</summary>
    /// <param name="home">The value of HOME, if the crontab sets it.</param>
    public static string? FolderOf(string? home, string? user) => home ?? (user is null ? ShellWork.HomeFolder : null);

    /// <summary>The control variables that express the job's owner, time zone and shell.</summary>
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
