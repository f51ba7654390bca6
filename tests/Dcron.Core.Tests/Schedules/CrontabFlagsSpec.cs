using Dcron.Core.Crontabs;
using Dcron.Core.Definitions;
using Dcron.Core.Primitives;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Schedules;

public sealed class CrontabFlagsSpec
{
    [Theory]
    [InlineData("-n /bin/echo -n hello", CrontabFlags.MailOnlyOnFailure, null, 1)]
    [InlineData("-q\t/bin/echo -n hello", CrontabFlags.Quiet, null, 1)]
    [InlineData("-s /bin/echo -n hello", CrontabFlags.SingleInstance, null, 0)]
    [InlineData(
        "-ns -q /bin/echo -n hello",
        CrontabFlags.MailOnlyOnFailure | CrontabFlags.SingleInstance | CrontabFlags.Quiet,
        null,
        2
    )]
    [InlineData("root -n /bin/echo -n hello", CrontabFlags.MailOnlyOnFailure, "root", 1)]
    [InlineData("/bin/echo -n hello", CrontabFlags.None, null, 0)]
    public void Flags_are_not_part_of_the_command(string rest, CrontabFlags flags, string? user, int warnings)
    {
        var crontab = Read($"0 3 * * * {rest}");

        var job = Assert.Single(crontab.Jobs);
        Assert.Equal((flags, user, "/bin/echo -n hello"), (job.Flags, Work(job).User, Work(job).Command));
        Assert.Equal(
            flags.HasFlag(CrontabFlags.SingleInstance) ? OverlapPolicy.Skip : OverlapPolicy.Allow,
            job.Definition.Overlap
        );
        Assert.Equal(warnings, crontab.Notes.Length);
    }

    [Theory]
    [InlineData("nginx -s reload")]
    [InlineData("exim -q")]
    [InlineData("rsync -n /a /b")]
    public void Options_of_a_program_are_not_flags(string command)
    {
        var crontab = Read($"@daily {command}");

        Assert.Equal((CrontabFormat.User, command), (crontab.Format, Work(Assert.Single(crontab.Jobs)).Command));
        Assert.Empty(crontab.Notes);
    }

    [Fact]
    public void A_system_crontab_line_may_have_flags_after_a_user_other_than_root()
    {
        var job = Assert.Single(Read("@daily deploy -s /srv/run.sh", system: true).Jobs);

        Assert.Equal(
            ("deploy", "/srv/run.sh", CrontabFlags.SingleInstance),
            (Work(job).User, Work(job).Command, job.Flags)
        );
    }

    [Theory]
    [InlineData("@daily -n", null, CrontabSeverity.Error, "missing command")]
    [InlineData("@daily root -n", true, CrontabSeverity.Error, "missing command")]
    [InlineData("@daily -n date", true, CrontabSeverity.Error, "'-n' is not a valid user name")]
    [InlineData("@daily -x date", null, CrontabSeverity.Warning, "'-x' is not one of the flags")]
    [InlineData(
        "@daily deploy -n /srv/run.sh",
        null,
        CrontabSeverity.Warning,
        "if it is a user name followed by a flag"
    )]
    public void An_invalid_or_ambiguous_line_gets_a_diagnostic(
        string line,
        bool? system,
        CrontabSeverity severity,
        string message
    )
    {
        var note = Assert.Single(Read(line, system).Notes);

        Assert.Equal(severity, note.Severity);
        Assert.Contains(message, note.Message, StringComparison.Ordinal);
    }

    /// <summary>The expected names come from releases without flag support, which read the last two inputs as user
    /// crontabs.</summary>
    [Theory]
    [InlineData("0 3 * * * -n /bin/echo hello", "n-5a2a658d")]
    [InlineData("0 3 * * * root -n /bin/echo hello", "root-5b989f32")]
    [InlineData("0 3 * * * root -s date\n0 4 * * * deploy mytool sync", "root-7945822a deploy-7c4464b1")]
    public void Lines_with_flags_keep_the_job_names_of_earlier_releases(string text, string names) =>
        Assert.Equal(names, string.Join(' ', Read(text).Jobs.Select(job => job.Definition.Name)));

    [Fact]
    public void A_line_with_flags_does_not_rename_the_lines_of_a_system_crontab()
    {
        const string flagged = "0 3 * * * root -n date\n",
            plain = "0 4 * * * root uptime\n0 5 * * * deploy mytool sync\n";

        Assert.Equal(Names(flagged).Concat(Names(plain)), Names(flagged + plain));

        static IEnumerable<JobId> Names(string text) => Read(text).Jobs.Select(job => job.Definition.Name);
    }

    private static Crontab Read(string text, bool? system = null) =>
        CrontabReader.Read(text, new CrontabOptions(system));

    private static ShellWork Work(CrontabJob job) => Assert.IsType<ShellWork>(job.Definition.Work);
}
