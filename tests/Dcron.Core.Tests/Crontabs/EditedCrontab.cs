using System.Text;
using Dcron.Core.Crontabs;
using Dcron.Core.Definitions;
using Dcron.Core.Work;

namespace Dcron.Core.Tests.Crontabs;

/// <summary>One watched crontab that a test reads again after each edit.</summary>
internal sealed class EditedCrontab(WatchedFile? file = null)
{
    public static readonly WatchedFile AliceFile = new("/var/spool/cron/crontabs/alice", "web1")
    {
        OwnerAccount = "alice",
    };
    public static readonly WatchedFile SystemFile = new("/etc/cron.d/alice", "web1") { IsOwnedByRoot = true };
    public static readonly WatchedFile Standalone = AliceFile with { IsOwnedByRoot = true, IsStandalone = true };

    private WatchedFileState memory = WatchedFileState.None;

    public WatchedParseResult Read(string text) => Read(Encoding.UTF8.GetBytes(text));

    public WatchedParseResult Read(byte[] content)
    {
        var reading = CrontabReader.ReadWatched(content, file ?? AliceFile, memory, user => user is "root" or "alice");
        memory = reading.NextFileState;
        return reading;
    }

    public JobDefinition Job(string text) => Assert.Single(Read(text + "\n").Lines).Job;

    public ShellWork Work(string text) => (ShellWork)Job(text).Work;

    public string[] Names(string text) => [.. Read(text + "\n").Lines.Select(line => line.Job.Name.Value)];
}
