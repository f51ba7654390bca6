using Dcron.Core.Definitions;
using Dcron.Core.Work;

namespace Dcron.Core.Crontabs;

/// <summary>The environment that cron gives a command besides ordinary variables: the control variables MAILTO, CRON_TZ
/// and SHELL, and the user's home as working directory. Jobs that were not imported often lack it, so an export marks
/// them with <see cref="NoCronEnvironmentDirective"/>.</summary>
public static class CrontabLineEnvironment
{
    /// <summary>The directive <c># dcron: bare</c>, which runs the next line without this environment.</summary>
    public const string NoCronEnvironmentDirective = "bare";

    public const string MailToVariable = "MAILTO";
    public const string TimeZoneVariable = "CRON_TZ";
    public const string ShellVariable = "SHELL";

    public static bool IsControlVariable(string variable) =>
        variable is MailToVariable or TimeZoneVariable or ShellVariable;

    /// <summary>False for anything that sendmail would read as an option, a file or a command.</summary>
    public static bool IsMailAddress(string text)
    {
        if (text is not [var first, ..])
            return false;
        if (!char.IsAsciiLetterOrDigit(first) && first != '_')
            return false;

        return text.All(c => char.IsAsciiLetterOrDigit(c) || "_@!%.+=:/-".Contains(c));
    }

    /// <summary>The command's working directory, as written in a job document.</summary>
    /// <param name="home">The value of HOME, if the crontab sets it.</param>
    public static string? GetWorkingDirectory(string? home, string? user) =>
        home ?? (user is null ? ShellWork.HomeDirectoryAlias : null);

    /// <summary>The control variables that express the job's owner, time zone and shell.</summary>
    public static Dictionary<string, string> GetControlVariables(JobDefinition job)
    {
        var steering = new Dictionary<string, string>();
        if (job.Owner.Email.Length > 0)
            steering[MailToVariable] = job.Owner.Email;
        if (job.Schedule.TimeZone is { } zone)
            steering[TimeZoneVariable] = zone;
        if (job.Work is ShellWork { Shell: { } shell })
            steering[ShellVariable] = shell;
        return steering;
    }

    public static bool HasFullCronEnvironment(JobDefinition job, ShellWork work) =>
        GetControlVariables(job).All(each => work.Environment.GetValueOrDefault(each.Key) == each.Value)
        && work.WorkingDirectory == GetWorkingDirectory(GetHome(work), work.User);

    public static bool HasNoCronEnvironment(ShellWork work) =>
        !work.Environment.Keys.Any(IsControlVariable) && work.WorkingDirectory == GetHome(work);

    private static string? GetHome(ShellWork work) => work.Environment.GetValueOrDefault("HOME");
}
